package dev.huck.script.lua;

import dev.huck.raft.api.Reply;
import java.nio.charset.StandardCharsets;

/** Replies what a script returns. Any value has a reply: what Redis has no type for is null. */
final class ScriptReply {
    /** How deep tables may lie in each other. A table can contain itself. */
    private static final int DEEPEST = 1_000;

    private final Stack stack;
    private final Reply reply;
    private final boolean isResp3;

    ScriptReply(Stack stack, Reply reply, boolean isResp3) {
        this.stack = stack;
        this.reply = reply;
        this.isResp3 = isResp3;
    }

    /** Replies the value on top and takes it off. */
    void write() {
        write(0);
    }

    private void write(int depth) {
        switch (stack.type(-1)) {
            case Stack.NUMBER -> reply.integer(Numbers.integer(stack.number(-1)));
            case Stack.STRING -> reply.bulk(stack.bytes(-1));
            case Stack.BOOLEAN -> {
                boolean value = stack.lua.lua_toboolean(stack.state, -1) != 0;
                if (isResp3) {
                    reply.bool(value);
                } else if (value) {
                    reply.integer(1);
                } else {
                    reply.nil();
                }
            }
            case Stack.TABLE -> {
                if (depth == DEEPEST || !stack.reserve(8)) {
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
        if (get("double", Stack.NUMBER)) {
            reply.decimal(Numbers.text(stack.number(-1)));
            stack.lua.lua_pop(stack.state, 1);
        } else if (get("map", Stack.TABLE)) {
            reply.map(entries());
            stack.lua.lua_pushnil(stack.state);
            while (stack.lua.lua_next(stack.state, -2) != 0) {
                stack.lua.lua_pushvalue(stack.state, -2); // The key stays for the next one.
                writeKey(depth);
                write(depth);
            }
            stack.lua.lua_pop(stack.state, 1);
        } else if (get("set", Stack.TABLE)) {
            reply.set(entries());
            stack.lua.lua_pushnil(stack.state);
            while (stack.lua.lua_next(stack.state, -2) != 0) {
                stack.lua.lua_pop(stack.state, 1);
                stack.lua.lua_pushvalue(stack.state, -1);
                writeKey(depth);
            }
            stack.lua.lua_pop(stack.state, 1);
        } else if (get("big_number", Stack.STRING)) {
            reply.bulk(stack.bytes(-1));
            stack.lua.lua_pop(stack.state, 1);
        } else if (get("verbatim_string", Stack.TABLE)) {
            byte[] verbatim = stack.field(-1, "string");
            stack.lua.lua_pop(stack.state, 1);
            reply.verbatim(verbatim == null ? "" : string(verbatim));
        } else {
            array(depth);
        }
    }

    /** Up to the first nil. */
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
        boolean isValue = stack.type(-1) != Stack.NIL;
        stack.lua.lua_pop(stack.state, 1);
        return isValue;
    }

    /** Puts a field of the table on top there, if it is of this type. */
    private boolean get(String name, int type) {
        stack.lua.luaJ_pushstring(stack.state, name);
        stack.lua.luaJ_rawget(stack.state, -2);
        if (stack.type(-1) == type) {
            return true;
        }
        stack.lua.lua_pop(stack.state, 1);
        return false;
    }

    /** Replies a key, which may be a handle. */
    private void writeKey(int depth) {
        if (stack.type(-1) == Stack.POINTER) {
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
