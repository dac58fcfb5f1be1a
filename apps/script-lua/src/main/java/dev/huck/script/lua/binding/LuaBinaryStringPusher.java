package dev.huck.script.lua.binding;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import party.iroiro.luajava.LuaNatives;

/**
 * Pushes arbitrary bytes as a Lua string. JNI passes only text that ends at a zero byte, so this class builds and runs
 * a compiled function that returns the bytes as a constant.
 */
final class LuaBinaryStringPusher {
    /** The string constant in the template, which the real bytes replace. */
    private static final String PLACEHOLDER = "huck";

    private final byte[] before;
    private final byte[] after;
    private ByteBuffer code = ByteBuffer.allocateDirect(1 << 12).order(ByteOrder.nativeOrder());

    /** Compiles the template function. */
    LuaBinaryStringPusher(LuaNatives lua, long state) {
        if (lua.luaL_loadstring(state, "return '" + PLACEHOLDER + "'") != 0) {
            throw new IllegalStateException("Lua can't compile");
        }
        ByteBuffer dump = (ByteBuffer) lua.luaJ_dumptobuffer(state);
        lua.lua_pop(state, 1);
        byte[] template = new byte[dump.remaining()];
        dump.get(template);
        // The first occurrence is in the source name, so search for the last occurrence.
        byte[] mark = PLACEHOLDER.getBytes(StandardCharsets.US_ASCII);
        int at = template.length - mark.length;
        while (!Arrays.equals(template, at, at + mark.length, mark, 0, mark.length)) {
            at--;
        }
        before = Arrays.copyOf(template, at - Long.BYTES);
        after = Arrays.copyOfRange(template, at + mark.length, template.length);
    }

    /**
     * Pushes the bytes as a string. Returns false, and pushes an error instead, if calls are nested too deeply for
     * another call.
     */
    boolean push(LuaStack stack, byte[] bytes, int offset, int length) {
        int size = before.length + Long.BYTES + length + after.length;
        if (code.capacity() < size) {
            code = ByteBuffer.allocateDirect(Math.max(size, 2 * code.capacity()))
                    .order(ByteOrder.nativeOrder());
        }
        code.clear().put(before).putLong(length + 1L).put(bytes, offset, length).put(after);
        return stack.lua.luaJ_loadbuffer(stack.state, code, size, "=") == 0
                && stack.lua.lua_pcall(stack.state, 0, 1, 0) == 0;
    }
}
