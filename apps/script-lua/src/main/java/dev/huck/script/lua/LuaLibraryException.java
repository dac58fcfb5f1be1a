package dev.huck.script.lua;

import dev.huck.script.lua.binding.LuaNumbers;
import dev.huck.script.lua.binding.LuaStack;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** An error of a library function that is written in Java. The script receives it as a Lua error, and can catch it. */
final class LuaLibraryException extends RuntimeException {
    private static final long serialVersionUID = 1;

    LuaLibraryException(String message) {
        super(message, null, false, false);
    }

    static LuaLibraryException badArgument(int argument, String function, String problem) {
        return new LuaLibraryException("bad argument #" + argument + " to '" + function + "' (" + problem + ")");
    }

    static LuaLibraryException wrongType(LuaStack stack, int argument, String function, String expected) {
        return badArgument(
                argument, function, expected + " expected, got " + stack.lua.luaL_typename(stack.state, argument));
    }

    /** Returns an argument that must be a number, or a string that Lua converts to a number. */
    static double requireNumber(LuaStack stack, int argument, String function) {
        if (stack.lua.lua_isnumber(stack.state, argument) == 0) {
            throw wrongType(stack, argument, function, "number");
        }
        return stack.number(argument);
    }

    /** Returns a view of an argument that must be a string or a number. */
    static ByteBuffer requireString(LuaStack stack, int argument, String function) {
        int type = stack.type(argument);
        if (type == LuaStack.NUMBER && Double.isNaN(stack.number(argument))) {
            return ByteBuffer.wrap(LuaNumbers.text(Double.NaN).getBytes(StandardCharsets.US_ASCII));
        } else if (type != LuaStack.STRING && type != LuaStack.NUMBER) {
            throw wrongType(stack, argument, function, "string");
        }
        return stack.view(argument);
    }
}
