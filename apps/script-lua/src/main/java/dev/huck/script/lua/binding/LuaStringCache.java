package dev.huck.script.lua.binding;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import party.iroiro.luajava.LuaNatives;

/**
 * Keeps recurring short strings in both Java and Lua, because JNI takes far longer to pass a string than a number.
 *
 * <p>The contents differ between nodes. So a hit and a miss must write the same values to the same slots of the
 * script's stack: the garbage collector also sees values that were popped.
 */
final class LuaStringCache {
    private static final int SLOTS = 512;
    private static final int MAX_BYTES = 32;
    /** Replacing a string costs as much as several misses, so a string must first miss this often in a row. */
    private static final int MISSES_BEFORE_CACHING = 8;

    private final LuaNatives lua;
    private final int registry;
    /** A coroutine that never runs. The first value on its stack is a table from each cached string to its slot + 1. */
    private final long scratch;

    private final byte[][] strings = new byte[SLOTS][];
    private final int[] references = new int[SLOTS];
    /** For each slot, the hash of the last string that missed, and how often in a row it did. */
    private final int[] missed = new int[SLOTS];

    private final byte[] misses = new byte[SLOTS];

    LuaStringCache(LuaNatives lua, long state) {
        this.lua = lua;
        registry = lua.getRegistryIndex();
        scratch = lua.lua_newthread(state);
        lua.luaL_ref(state, registry);
        lua.lua_createtable(scratch, 0, 0);
        for (int slot = 0; slot < SLOTS; slot++) {
            lua.lua_pushboolean(scratch, 0);
            references[slot] = lua.luaL_ref(scratch, registry);
        }
    }

    /** Pushes non-zero ASCII as a string if it is cached, and returns whether it was. */
    boolean push(long state, byte[] bytes, int offset, int length) {
        int slot = find(bytes, offset, length);
        if (slot >= 0) {
            lua.luaJ_rawgeti(state, registry, references[slot]);
        }
        return slot >= 0;
    }

    /** Returns the bytes of the string below the top of the stack. */
    ByteBuffer key(LuaStack stack) {
        lua.lua_xmove(stack.state, scratch, 2);
        lua.lua_pushvalue(scratch, 2);
        lua.luaJ_rawget(scratch, 1);
        int slot = (int) lua.lua_tonumber(scratch, -1) - 1;
        lua.lua_pop(scratch, 1);
        lua.lua_xmove(scratch, stack.state, 2);
        if (slot >= 0) {
            return ByteBuffer.wrap(strings[slot]);
        }
        ByteBuffer view = stack.view(-2);
        if (view.limit() <= MAX_BYTES) {
            byte[] bytes = new byte[view.limit()];
            view.get(0, bytes);
            if (LuaStack.isPlain(bytes, 0, bytes.length)) {
                find(bytes, 0, bytes.length);
            }
        }
        return view;
    }

    /** Returns the slot of a string, or -1. Caches the string if it recurs. */
    private int find(byte[] bytes, int offset, int length) {
        if (length > MAX_BYTES) {
            return -1;
        }
        int hash = 1;
        for (int i = offset; i < offset + length; i++) {
            hash = 31 * hash + bytes[i];
        }
        int slot = (hash ^ (hash >>> 9)) & (SLOTS - 1);
        byte[] cached = strings[slot];
        if (cached != null && Arrays.equals(cached, 0, cached.length, bytes, offset, offset + length)) {
            misses[slot] = 0;
            return slot;
        } else if (missed[slot] != hash) {
            missed[slot] = hash;
            misses[slot] = 0;
        }
        if (++misses[slot] < MISSES_BEFORE_CACHING) {
            return -1;
        }
        misses[slot] = 0;
        strings[slot] = Arrays.copyOfRange(bytes, offset, offset + length);
        lua.luaJ_rawgeti(scratch, registry, references[slot]);
        lua.lua_pushnil(scratch);
        lua.lua_rawset(scratch, 1);
        lua.luaJ_pushstring(scratch, new String(bytes, offset, length, StandardCharsets.ISO_8859_1));
        lua.lua_pushvalue(scratch, -1);
        lua.lua_rawseti(scratch, registry, references[slot]);
        lua.lua_pushnumber(scratch, slot + 1);
        lua.lua_rawset(scratch, 1);
        return slot;
    }
}
