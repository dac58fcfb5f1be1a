package dev.huck.script.lua;

import dev.huck.script.lua.binding.LuaNumbers;
import dev.huck.script.lua.binding.LuaStack;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import party.iroiro.luajava.LuaNatives;

/** One call of {@code cjson.encode}. */
final class JsonEncoder {
    private static final String ESCAPED = "\"\\/\b\f\n\r\t";
    private static final String ESCAPES = "\"\\/bfnrt";
    private static final int DELETE = 0x7f;

    private final LuaStack stack;
    private final LuaNatives lua;
    private final CjsonLibrary.CjsonOptions options;
    private final ScriptBudget budget;
    private final EncodingBuffer out;

    JsonEncoder(LuaStack stack, CjsonLibrary.CjsonOptions options, ScriptBudget budget) {
        this.stack = stack;
        this.lua = stack.lua;
        this.options = options;
        this.budget = budget;
        this.out = new EncodingBuffer(budget);
    }

    /** Replaces the value on top of the stack by its JSON text. */
    void encode() {
        value(0);
        out.push(stack);
    }

    /** Encodes and pops the value on top of the stack. */
    private void value(int depth) {
        budget.chargeSteps(20);
        int type = stack.type(-1);
        switch (type) {
            case LuaStack.STRING -> string(stack.view(-1));
            case LuaStack.NUMBER -> number(stack.number(-1));
            case LuaStack.BOOLEAN -> out.addAscii(lua.lua_toboolean(stack.state, -1) != 0 ? "true" : "false");
            case LuaStack.TABLE -> table(depth + 1);
            default -> {
                if (type != LuaStack.NIL && (type != LuaStack.POINTER || lua.lua_touserdata(stack.state, -1) != 0)) {
                    throw unsupported(-1, "type not supported");
                }
                out.addAscii("null");
            }
        }
        lua.lua_pop(stack.state, 1);
    }

    private LuaLibraryException unsupported(int index, String why) {
        return new LuaLibraryException("Cannot serialise " + lua.luaL_typename(stack.state, index) + ": " + why);
    }

    private void string(ByteBuffer text) {
        out.add('"');
        int from = 0;
        for (int i = 0; i < text.limit(); i++) {
            int next = text.get(i) & 0xff;
            if (next < ' ' || next == '"' || next == '\\' || next == '/' || next == DELETE) {
                out.add(text, from, i);
                from = i + 1;
                int escape = ESCAPED.indexOf(next);
                if (escape >= 0) {
                    out.add('\\');
                    out.add(ESCAPES.charAt(escape));
                } else {
                    out.addAscii("\\u00" + HexFormat.of().toHexDigits((byte) next));
                }
            }
        }
        out.add(text, from, text.limit());
        out.add('"');
    }

    private void number(double value) {
        if (Double.isFinite(value)) {
            out.addAscii(NumberFormats.general(value, options.precision));
        } else if (options.encodesInvalid == 0) {
            throw new LuaLibraryException("Cannot serialise number: must not be NaN or Inf");
        } else if (options.encodesInvalid == 1) {
            out.addAscii(Double.isNaN(value) ? "nan" : LuaNumbers.text(value));
        } else {
            out.addAscii("null");
        }
    }

    private void table(int depth) {
        if (!options.mayEncode(depth) || !stack.reserve(8)) {
            throw new LuaLibraryException("Cannot serialise, excessive nesting (" + depth + ")");
        }
        int length = arrayLength();
        if (length == 0) {
            object(depth);
            return;
        }
        for (int i = 0; i < length; i++) {
            out.add(i == 0 ? '[' : ',');
            lua.luaJ_rawgeti(stack.state, -1, i + 1);
            value(depth);
        }
        out.add(']');
    }

    /** Returns the length of the table as a JSON array, including gaps; 0 if the table is a JSON object. */
    private int arrayLength() {
        int last = 0;
        long count = 0;
        lua.lua_pushnil(stack.state);
        for (; lua.lua_next(stack.state, -2) != 0; count++) {
            double key = stack.type(-2) == LuaStack.NUMBER ? stack.number(-2) : 0;
            if (key < 1 || key != (int) key) {
                lua.lua_pop(stack.state, 2);
                return 0;
            }
            last = Math.max(last, (int) key);
            lua.lua_pop(stack.state, 1);
        }
        if (options.sparseRatio > 0 && last > count * options.sparseRatio && last > options.sparseSafe) {
            if (options.convertsSparse == 0) {
                throw unsupported(-1, "excessively sparse array");
            }
            return 0;
        }
        return last;
    }

    private void object(int depth) {
        out.add('{');
        lua.lua_pushnil(stack.state);
        for (boolean isFirst = true; lua.lua_next(stack.state, -2) != 0; isFirst = false) {
            if (!isFirst) {
                out.add(',');
            }
            int type = stack.type(-2);
            if (type == LuaStack.STRING) {
                string(stack.viewKey());
            } else if (type == LuaStack.NUMBER) {
                out.add('"');
                number(stack.number(-2));
                out.add('"');
            } else {
                lua.lua_pushvalue(stack.state, -2);
                stack.apply("original", 1);
                throw unsupported(-1, "table key must be a number or string");
            }
            out.add(':');
            value(depth);
        }
        out.add('}');
    }
}
