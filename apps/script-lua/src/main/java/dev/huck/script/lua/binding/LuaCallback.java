package dev.huck.script.lua.binding;

/** A Java function that Lua can call. */
public interface LuaCallback {
    /** Returns the number of results on the stack, or -1 to raise the value on top of the stack as an error. */
    int call(LuaStack stack);
}
