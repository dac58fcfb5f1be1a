package dev.huck.script.lua;

import dev.huck.script.lua.binding.LuaStack;
import java.nio.ByteBuffer;
import party.iroiro.luajava.LuaNatives;

/** One call of {@code cmsgpack.pack}. */
final class MessagePackEncoder {
    /** As in Redis, a table that is nested more deeply becomes nil. */
    private static final int MAX_DEPTH = 16;

    private static final int NIL = 0xc0;

    private final LuaStack stack;
    private final LuaNatives lua;
    private final ScriptBudget budget;
    private final EncodingBuffer out;

    MessagePackEncoder(LuaStack stack, ScriptBudget budget) {
        this.stack = stack;
        this.lua = stack.lua;
        this.budget = budget;
        this.out = new EncodingBuffer(budget);
    }

    /** Pushes one string with the encodings of all values on the stack. */
    void encodeArguments() {
        if (!stack.reserve(4 * MAX_DEPTH)) {
            throw LuaLibraryException.badArgument(0, "pack", "Too many arguments for MessagePack pack.");
        }
        for (int i = 1, count = stack.top(); i <= count; i++) {
            lua.lua_pushvalue(stack.state, i);
            value(0);
        }
        out.push(stack);
    }

    /** Encodes and pops the value on top of the stack. */
    private void value(int depth) {
        budget.chargeSteps(20);
        switch (stack.type(-1)) {
            case LuaStack.STRING -> string(stack.view(-1));
            case LuaStack.NUMBER -> number(stack.number(-1));
            case LuaStack.BOOLEAN -> out.add(0xc2 + lua.lua_toboolean(stack.state, -1));
            case LuaStack.TABLE -> table(depth + 1);
            default -> out.add(NIL);
        }
        lua.lua_pop(stack.state, 1);
    }

    private void string(ByteBuffer text) {
        int length = text.limit();
        if (length < 32) {
            out.add(0xa0 + length);
        } else if (length < 1 << 8) {
            out.addTagged(0xd9, length, 1);
        } else {
            longHeader(0xda, length);
        }
        out.add(text, 0, length);
    }

    /** Adds a length of two bytes after the tag, or of four bytes after the next tag. */
    private void longHeader(int tag, int length) {
        if (length < 1 << 16) {
            out.addTagged(tag, length, 2);
        } else {
            out.addTagged(tag + 1, length, 4);
        }
    }

    private void number(double value) {
        if (value == Math.rint(value) && value >= -0x1p63 && value < 0x1p63) {
            integer((long) value);
        } else if ((double) (float) value == value) {
            out.addTagged(0xca, Float.floatToIntBits((float) value), 4);
        } else { // NaN gets the bits of 0/0 on x86-64.
            out.addTagged(0xcb, Double.isNaN(value) ? -1L << 51 : Double.doubleToLongBits(value), 8);
        }
    }

    private void integer(long value) {
        if (value >= -32 && value < 128) {
            out.add((int) value);
            return;
        }
        int bits = value < 0 ? 65 - Long.numberOfLeadingZeros(~value) : 64 - Long.numberOfLeadingZeros(value);
        int power = 0;
        while ((8 << power) < bits) {
            power++;
        }
        out.addTagged((value < 0 ? 0xd0 : 0xcc) + power, value, 1 << power);
    }

    private void table(int depth) {
        if (depth > MAX_DEPTH) {
            out.add(NIL);
            return;
        }
        int count = 0;
        double last = 0;
        boolean isArray = true;
        lua.lua_pushnil(stack.state);
        for (; lua.lua_next(stack.state, -2) != 0; count++) {
            lua.lua_pop(stack.state, 1);
            double key = isArray && stack.type(-1) == LuaStack.NUMBER ? stack.number(-1) : 0;
            isArray = key >= 1 && key == Math.rint(key);
            last = Math.max(last, key);
        }
        isArray &= last == count;
        if (count < 16) {
            out.add((isArray ? 0x90 : 0x80) + count);
        } else {
            longHeader(isArray ? 0xdc : 0xde, count);
        }
        if (isArray) {
            for (int i = 1; i <= count; i++) {
                lua.luaJ_rawgeti(stack.state, -1, i);
                value(depth);
            }
        } else {
            entries(depth);
        }
    }

    private void entries(int depth) {
        lua.lua_pushnil(stack.state);
        while (lua.lua_next(stack.state, -2) != 0) {
            int type = stack.type(-2);
            if (type == LuaStack.STRING) {
                string(stack.viewKey());
            } else {
                lua.lua_pushvalue(stack.state, -2);
                if (type == LuaStack.POINTER) {
                    stack.apply("original", 1);
                }
                value(depth);
            }
            value(depth);
        }
    }
}
