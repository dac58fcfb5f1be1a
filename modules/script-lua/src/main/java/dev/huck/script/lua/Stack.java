package dev.huck.script.lua;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import party.iroiro.luajava.Lua;
import party.iroiro.luajava.LuaNatives;

/**
 * Lua's stack, through which all values go. What Lua calls an error must not happen here, as nobody would catch it: so tables are
 * only read and written raw, and keys are never nil.
 */
final class Stack {
    private static final int LONGEST_TEXT = 64 << 10;

    // What lua_type returns.
    static final int NIL = 0;
    static final int BOOLEAN = 1;
    static final int POINTER = 2;
    static final int NUMBER = 3;
    static final int STRING = 4;
    static final int TABLE = 5;
    static final int FUNCTION = 6;

    final LuaNatives lua;
    /** The Lua state: the main one, or a coroutine. */
    final long state;

    /** The name of the table that the parts of the sandbox share, among globals that scripts do not see. */
    static final String SANDBOX = "sandbox";

    private final Constants constants;

    Stack(LuaNatives lua, long state, Constants constants) {
        this.lua = lua;
        this.state = state;
        this.constants = constants;
    }

    /** The same for the coroutine that has called. */
    Stack of(Lua caller) {
        long pointer = caller.getPointer();
        return pointer == state ? this : new Stack(lua, pointer, constants);
    }

    /** Makes room for more values than the 20 that always fit. */
    boolean reserve(int more) {
        return lua.lua_checkstack(state, more) != 0;
    }

    /** Compiles a text. Puts a function on the stack or, if this does not return 0, an error. */
    int load(byte[] source, String name) {
        ByteBuffer buffer = ByteBuffer.allocateDirect(source.length).put(source);
        return lua.luaJ_loadbuffer(state, buffer, source.length, name);
    }

    /** For what can't fail. */
    void must(int status) {
        if (status != 0) {
            throw new IllegalStateException("Lua's sandbox: " + text(-1));
        }
    }

    /**
     * Replaces the arguments on top with what a function of the sandbox returns. If the script meets a limit meanwhile, that is a
     * message, and the script's next step fails.
     */
    void apply(String function, int arguments) {
        lua.luaJ_getglobal(state, SANDBOX);
        lua.luaJ_getfield(state, -1, function);
        lua.lua_remove(state, -2);
        lua.lua_insert(state, -1 - arguments);
        lua.lua_pcall(state, arguments, 1, 0);
    }

    /** Takes a value off, and returns a reference to it. */
    int keep() {
        return lua.luaL_ref(state, lua.getRegistryIndex());
    }

    /** Puts a value there that was kept. */
    void get(int reference) {
        lua.luaJ_rawgeti(state, lua.getRegistryIndex(), reference);
    }

    void forget(int reference) {
        lua.luaL_unref(state, lua.getRegistryIndex(), reference);
    }

    int top() {
        return lua.lua_gettop(state);
    }

    void top(int index) {
        lua.lua_settop(state, index);
    }

    int type(int index) {
        return lua.lua_type(state, index);
    }

    double number(int index) {
        return lua.lua_tonumber(state, index);
    }

    /** Lua's own bytes of a string, valid while it is on the stack. A number there becomes a string. */
    ByteBuffer view(int index) {
        return (ByteBuffer) lua.luaJ_todirectbuffer(state, index);
    }

    byte[] bytes(int index) {
        return bytes(index, Integer.MAX_VALUE);
    }

    private byte[] bytes(int index, int most) {
        ByteBuffer buffer = view(index);
        byte[] bytes = new byte[Math.min(most, buffer.remaining())];
        buffer.get(bytes);
        return bytes;
    }

    /** A name or a message; the rest of a long one is left out. */
    String text(int index) {
        return new String(bytes(index, LONGEST_TEXT), StandardCharsets.UTF_8);
    }

    void push(byte[] bytes) {
        push(bytes, 0, bytes.length);
    }

    /** Returns false if that has failed, as {@link Constants#push} does. */
    boolean push(byte[] bytes, int offset, int length) {
        if (!isPlain(bytes, offset, length)) {
            return constants.push(this, bytes, offset, length);
        }
        lua.luaJ_pushstring(state, new String(bytes, offset, length, StandardCharsets.ISO_8859_1));
        return true;
    }

    void push(String text) {
        push(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Whether these are the same bytes in the form in which JNI passes text. */
    private static boolean isPlain(byte[] bytes, int offset, int length) {
        for (int i = offset; i < offset + length; i++) {
            if (bytes[i] <= 0) {
                return false;
            }
        }
        return true;
    }

    /** A field of a table, if there is a table and it has a string there. The stack stays as it is. */
    byte @Nullable [] field(int table, String name) {
        return field(table, name, Integer.MAX_VALUE);
    }

    /** The same as {@link #text}. */
    @Nullable
    String textField(int table, String name) {
        byte[] text = field(table, name, LONGEST_TEXT);
        return text == null ? null : new String(text, StandardCharsets.UTF_8);
    }

    private byte @Nullable [] field(int table, String name, int most) {
        if (type(table) != TABLE) {
            return null;
        }
        lua.luaJ_pushstring(state, name);
        lua.luaJ_rawget(state, table < 0 ? table - 1 : table);
        byte[] value = type(-1) == STRING ? bytes(-1, most) : null;
        lua.lua_pop(state, 1);
        return value;
    }
}
