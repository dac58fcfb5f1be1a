package dev.huck.script.lua;

import dev.huck.script.lua.binding.LuaStack;
import java.nio.ByteBuffer;
import party.iroiro.luajava.LuaNatives;

/** Decodes MessagePack directly onto the Lua stack. */
final class MessagePackDecoder {
    /** Each level of nesting takes some of the thread's stack. */
    private static final int MAX_DEPTH = 1_000;

    private final LuaStack stack;
    private final LuaNatives lua;
    private final ByteBuffer in;
    private final ScriptBudget budget;
    private final EncodingBuffer string;

    MessagePackDecoder(LuaStack stack, ByteBuffer in, ScriptBudget budget) {
        this.stack = stack;
        this.lua = stack.lua;
        this.in = in;
        this.budget = budget;
        this.string = new EncodingBuffer(budget);
    }

    /** Pushes the next value. */
    void decode() {
        reserve(0);
        value(0);
    }

    private void reserve(int depth) {
        if (depth > MAX_DEPTH || !stack.reserve(8)) {
            throw new LuaLibraryException(
                    "stack overflow (too many return values at once; use unpack_one or" + " unpack_limit instead.)");
        }
    }

    private void value(int depth) {
        budget.chargeValues(1);
        int tag = (int) unsigned(1);
        if (tag < 0x80 || tag >= 0xe0) {
            number((byte) tag);
        } else if (tag < 0x90) {
            map(tag - 0x80, depth + 1);
        } else if (tag < 0xa0) {
            array(tag - 0x90, depth + 1);
        } else if (tag < 0xc0) {
            string(tag - 0xa0);
        } else {
            switch (tag) {
                case 0xc0 -> lua.lua_pushnil(stack.state);
                case 0xc2, 0xc3 -> lua.lua_pushboolean(stack.state, tag - 0xc2);
                case 0xc4, 0xc5, 0xc6 -> string(unsigned(1 << (tag - 0xc4)));
                case 0xca -> number(Float.intBitsToFloat((int) unsigned(4)));
                case 0xcb -> number(Double.longBitsToDouble(unsigned(8)));
                case 0xcc, 0xcd, 0xce, 0xcf -> number((double) unsigned(1 << (tag - 0xcc)));
                case 0xd0, 0xd1, 0xd2, 0xd3 -> number((double) signed(1 << (tag - 0xd0)));
                case 0xd9, 0xda, 0xdb -> string(unsigned(1 << (tag - 0xd9)));
                case 0xdc, 0xdd -> array(unsigned(2 << (tag - 0xdc)), depth + 1);
                case 0xde, 0xdf -> map(unsigned(2 << (tag - 0xde)), depth + 1);
                default -> throw badFormat();
            }
        }
    }

    private static LuaLibraryException badFormat() {
        return new LuaLibraryException("Bad data format in input.");
    }

    private void require(long bytes) {
        if (bytes > in.remaining()) {
            throw new LuaLibraryException("Missing bytes in input.");
        }
    }

    private long unsigned(int size) {
        require(size);
        long value = 0;
        for (int i = 0; i < size; i++) {
            value = (value << 8) | (in.get() & 0xff);
        }
        return value;
    }

    private long signed(int size) {
        int unused = 64 - 8 * size;
        return (unsigned(size) << unused) >> unused;
    }

    private void number(double value) {
        lua.lua_pushnumber(stack.state, value);
    }

    private void string(long length) {
        require(length);
        int end = in.position() + (int) length;
        string.clear();
        string.add(in, in.position(), end);
        in.position(end);
        string.push(stack);
    }

    private void array(long size, int depth) {
        reserve(depth);
        lua.lua_createtable(stack.state, 0, 0);
        for (int i = 0; i < size; i++) {
            value(depth);
            lua.lua_rawseti(stack.state, -2, i + 1);
        }
    }

    private void map(long size, int depth) {
        reserve(depth);
        lua.lua_createtable(stack.state, 0, 0);
        for (int i = 0; i < size; i++) {
            value(depth);
            int type = stack.type(-1);
            if (type == LuaStack.NIL || (type == LuaStack.NUMBER && Double.isNaN(stack.number(-1)))) {
                throw badFormat();
            } else if (type == LuaStack.TABLE) {
                stack.apply("stored", 1);
            }
            value(depth);
            lua.lua_rawset(stack.state, -3);
        }
    }
}
