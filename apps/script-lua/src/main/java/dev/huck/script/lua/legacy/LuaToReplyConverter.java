package dev.huck.script.lua.legacy;

import dev.huck.raft.api.Reply;
import dev.huck.script.lua.binding.LuaNumbers;
import dev.huck.script.lua.binding.LuaStack;
import java.nio.charset.StandardCharsets;

/** Converts a script's return value into a reply. A value for which Redis has no type becomes null. */
final class LuaToReplyConverter {
    /** The maximum nesting depth of tables. A limit is needed because a table can contain itself. */
    private static final int MAX_DEPTH = 1_000;

    private final LuaStack stack;
    private final Reply reply;
    private final boolean isResp3;

    LuaToReplyConverter(LuaStack stack, Reply reply, boolean isResp3) {
        this.stack = stack;
        this.reply = reply;
        this.isResp3 = isResp3;
    }

    /** Writes the value on top of the stack as a reply, and pops it. */
    void write() {
        write(0);
    }

    private void write(int depth) {
        switch (stack.type(-1)) {
            case LuaStack.NUMBER -> reply.integer(LuaNumbers.integer(stack.number(-1)));
            case LuaStack.STRING -> reply.bulk(stack.bytes(-1));
            case LuaStack.BOOLEAN -> {
                boolean value = stack.lua.lua_toboolean(stack.state, -1) != 0;
                if (isResp3) {
                    reply.bool(value);
                } else if (value) {
                    reply.integer(1);
                } else {
                    reply.nil();
                }
            }
            case LuaStack.TABLE -> {
                if (depth == MAX_DEPTH || !stack.reserve(8)) {
                    reply.error("ERR reached lua stack limit");
                } else {
                    table(depth + 1);
                }
            }
            default -> reply.nil();
        }
        stack.lua.lua_pop(stack.state, 1);
    }

    private void table(int depth) {
        byte[] text = stack.field(-1, "err");
        if (text != null) {
            reply.error(string(text));
            return;
        }
        text = stack.field(-1, "ok");
        if (text != null) {
            reply.simple(string(text));
            return;
        }
        if (get("double", LuaStack.NUMBER)) {
            reply.decimal(LuaNumbers.text(stack.number(-1)));
            stack.lua.lua_pop(stack.state, 1);
        } else if (get("map", LuaStack.TABLE)) {
            reply.map(entries());
            stack.lua.lua_pushnil(stack.state);
            while (stack.lua.lua_next(stack.state, -2) != 0) {
                // The original key stays on the stack for the next call of lua_next.
                stack.lua.lua_pushvalue(stack.state, -2);
                writeKey(depth);
                write(depth);
            }
            stack.lua.lua_pop(stack.state, 1);
        } else if (get("set", LuaStack.TABLE)) {
            reply.set(entries());
            stack.lua.lua_pushnil(stack.state);
            while (stack.lua.lua_next(stack.state, -2) != 0) {
                stack.lua.lua_pop(stack.state, 1);
                stack.lua.lua_pushvalue(stack.state, -1);
                writeKey(depth);
            }
            stack.lua.lua_pop(stack.state, 1);
        } else if (get("big_number", LuaStack.STRING)) {
            reply.bulk(stack.bytes(-1));
            stack.lua.lua_pop(stack.state, 1);
        } else if (get("verbatim_string", LuaStack.TABLE)) {
            byte[] verbatim = stack.field(-1, "string");
            stack.lua.lua_pop(stack.state, 1);
            reply.verbatim(verbatim == null ? "" : string(verbatim));
        } else {
            array(depth);
        }
    }

    /** Writes a table as an array, up to its first nil. */
    private void array(int depth) {
        int size = 0;
        do {
            stack.lua.luaJ_rawgeti(stack.state, -1, size + 1);
            size++;
        } while (popIsValue());
        reply.array(size - 1);
        for (int i = 1; i < size; i++) {
            stack.lua.luaJ_rawgeti(stack.state, -1, i);
            write(depth);
        }
    }

    private boolean popIsValue() {
        boolean isValue = stack.type(-1) != LuaStack.NIL;
        stack.lua.lua_pop(stack.state, 1);
        return isValue;
    }

    /** Pushes a field of the table on top of the stack if the field has the given type, and returns whether it has. */
    private boolean get(String name, int type) {
        stack.lua.luaJ_pushstring(stack.state, name);
        stack.lua.luaJ_rawget(stack.state, -2);
        if (stack.type(-1) == type) {
            return true;
        }
        stack.lua.lua_pop(stack.state, 1);
        return false;
    }

    /** Writes a table key; a handle is first replaced by the value that it stands for. */
    private void writeKey(int depth) {
        if (stack.type(-1) == LuaStack.POINTER) {
            stack.apply("original", 1);
        }
        write(depth);
    }

    private int entries() {
        int entries = 0;
        stack.lua.lua_pushnil(stack.state);
        while (stack.lua.lua_next(stack.state, -2) != 0) {
            stack.lua.lua_pop(stack.state, 1);
            entries++;
        }
        return entries;
    }

    private static String string(byte[] text) {
        return new String(text, StandardCharsets.UTF_8);
    }
}
