package dev.huck.script.lua;

import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Reply;
import dev.huck.script.lua.binding.LuaNumbers;
import dev.huck.script.lua.binding.LuaStack;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import party.iroiro.luajava.LuaNatives;

/**
 * Converts a script's return value into a reply. A value for which Redis has no type becomes null. The whole value is
 * read first, because a small table can expand to an endless reply, and a reply that has begun cannot be withdrawn.
 */
final class ScriptResultReader {
    /** The maximum nesting depth of tables. A limit is needed because a table can contain itself. */
    private static final int MAX_DEPTH = 1_000;

    private static final int BYTES_PER_PART = 24;

    /** The fields that make a table something other than an array, in the order of their precedence. */
    private enum TypeField {
        ERR("err", LuaStack.STRING),
        OK("ok", LuaStack.STRING),
        DOUBLE("double", LuaStack.NUMBER),
        BIG_NUMBER("big_number", LuaStack.STRING),
        VERBATIM("verbatim_string", LuaStack.TABLE),
        MAP("map", LuaStack.TABLE),
        SET("set", LuaStack.TABLE);

        static final List<TypeField> ALL = List.of(values());

        final String key;
        final int type;

        TypeField(String key, int type) {
            this.key = key;
            this.type = type;
        }
    }

    private final LuaStack stack;
    private final LuaNatives lua;
    private final ScriptBudget budget;
    /** Registry references to the keys of the type fields. */
    private final int[] keys;

    private List<Consumer<Reply>> parts = new ArrayList<>();
    private boolean isResp3;
    private long bytes;
    private long allowedBytes;

    ScriptResultReader(LuaStack stack, ScriptBudget budget) {
        this.stack = stack;
        this.lua = stack.lua;
        this.budget = budget;
        keys = new int[TypeField.ALL.size()];
        for (int i = 0; i < keys.length; i++) {
            stack.push(TypeField.ALL.get(i).key);
            keys[i] = stack.createReference();
        }
    }

    /**
     * Writes the value on top of the stack as a reply.
     *
     * @throws CommandException if the reply would be too long
     */
    void write(Reply reply, boolean usesResp3) {
        isResp3 = usesResp3;
        bytes = 0;
        allowedBytes = 1 << 16;
        try {
            read(stack.type(-1), 0);
            for (Consumer<Reply> part : parts) {
                part.accept(reply);
            }
        } finally {
            parts = new ArrayList<>();
        }
    }

    private void reserve(long more) {
        bytes += more;
        if (bytes > allowedBytes) {
            String excess = budget.excess(bytes);
            if (excess != null) {
                throw new CommandException(budget.onLimit("ERR the script's reply is " + excess));
            }
            allowedBytes = budget.maxHeapBytes();
        }
    }

    /** Reads and pops the value on top of the stack. */
    private void read(int type, int depth) {
        reserve(BYTES_PER_PART);
        switch (type) {
            case LuaStack.NUMBER -> {
                long value = LuaNumbers.integer(stack.number(-1));
                parts.add(reply -> reply.integer(value));
            }
            case LuaStack.STRING -> {
                byte[] value = bytes();
                parts.add(reply -> reply.bulk(value));
            }
            case LuaStack.BOOLEAN -> {
                boolean value = lua.lua_toboolean(stack.state, -1) != 0;
                if (isResp3) {
                    parts.add(reply -> reply.bool(value));
                } else {
                    parts.add(value ? reply -> reply.integer(1) : Reply::nil);
                }
            }
            case LuaStack.TABLE -> {
                if (depth == MAX_DEPTH || !stack.reserve(16)) {
                    parts.add(reply -> reply.error("ERR reached lua stack limit"));
                } else {
                    table(depth + 1);
                }
            }
            default -> parts.add(Reply::nil);
        }
        lua.lua_pop(stack.state, 1);
    }

    private byte[] bytes() {
        ByteBuffer view = stack.view(-1);
        reserve(view.remaining());
        byte[] value = new byte[view.remaining()];
        view.get(value);
        return value;
    }

    private String text() {
        return new String(bytes(), StandardCharsets.UTF_8);
    }

    private void table(int depth) {
        int table = stack.top();
        for (int i = 0; i < keys.length; i++) {
            stack.get(keys[i]);
            lua.luaJ_rawget(stack.state, table);
            if (stack.type(-1) == TypeField.ALL.get(i).type) {
                typed(TypeField.ALL.get(i), depth);
                stack.top(table);
                return;
            }
        }
        stack.top(table);
        array(depth);
    }

    /** Reads the value of a type field, which is on top of the stack. */
    private void typed(TypeField field, int depth) {
        switch (field) {
            case ERR -> addText(depth == 1 ? budget.errorReply(text()) : text(), Reply::error);
            case OK -> addText(text(), Reply::simple);
            case DOUBLE -> addText(decimal(stack.number(-1)), Reply::decimal);
            case BIG_NUMBER -> read(LuaStack.STRING, depth);
            case VERBATIM -> {
                lua.luaJ_pushstring(stack.state, "string");
                lua.luaJ_rawget(stack.state, -2);
                addText(stack.type(-1) == LuaStack.STRING ? text() : "", Reply::verbatim);
            }
            case MAP -> entries(true, depth);
            case SET -> entries(false, depth);
        }
    }

    private static String decimal(double value) {
        if (Double.isNaN(value)) {
            return "nan";
        }
        return value == 0 ? LuaNumbers.text(value) : NumberFormats.argument(value);
    }

    private void addText(String text, BiConsumer<Reply, String> writer) {
        parts.add(reply -> writer.accept(reply, text));
    }

    /** Reads a table as an array, up to its first nil. */
    private void array(int depth) {
        int header = parts.size();
        parts.add(Reply::nil);
        for (int i = 0; ; i++) {
            lua.luaJ_rawgeti(stack.state, -1, i + 1);
            int type = stack.type(-1);
            if (type == LuaStack.NIL) {
                int size = i;
                parts.set(header, reply -> reply.array(size));
                lua.lua_pop(stack.state, 1);
                return;
            }
            read(type, depth);
        }
    }

    private void entries(boolean isMap, int depth) {
        int header = parts.size();
        parts.add(Reply::nil);
        int count = 0;
        lua.lua_pushnil(stack.state);
        for (; lua.lua_next(stack.state, -2) != 0; count++) {
            lua.lua_pushvalue(stack.state, -2); // The key itself stays on the stack for the next call of lua_next.
            if (stack.type(-1) == LuaStack.POINTER) {
                stack.apply("original", 1);
            }
            read(stack.type(-1), depth);
            if (isMap) {
                read(stack.type(-1), depth);
            } else {
                lua.lua_pop(stack.state, 1);
            }
        }
        int size = count;
        parts.set(header, isMap ? reply -> reply.map(size) : reply -> reply.set(size));
    }
}
