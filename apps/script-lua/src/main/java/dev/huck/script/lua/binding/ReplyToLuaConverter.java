package dev.huck.script.lua.binding;

import dev.huck.raft.api.Reply;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Converts the reply to a script's command into a value on the Lua stack. */
public final class ReplyToLuaConverter implements Reply {
    /** The kinds of aggregate reply that can be under construction. */
    private enum AggregateKind {
        ARRAY,
        SET,
        MAP
    }

    /** Pushes the bulk strings of a reply, so that a sandbox can charge for them. */
    public interface BulkPusher {
        /** Pushes bytes as {@link LuaStack#push(byte[], int, int)} does. */
        boolean push(LuaStack stack, byte[] bytes, int offset, int length);
    }

    private static final int STEPS_PER_VALUE = 20;

    // Most replies are not aggregates, and need no arrays.
    private static final AggregateKind[] NO_KINDS = {};
    private static final int[] NO_COUNTS = {};

    private final LuaStack stack;
    private final boolean isResp3;
    private final BulkPusher bulks;

    private AggregateKind[] kinds = NO_KINDS;
    /**
     * For each open aggregate, outermost first, the number of values still expected; {@code done} has the number
     * received.
     */
    private int[] left = NO_COUNTS;

    private int[] done = NO_COUNTS;
    private int depth;
    private boolean isError;
    private boolean isIncomplete;
    private long values;
    private long textSteps;

    /**
     * Creates a converter for one reply.
     *
     * @param isResp3 whether the script has selected RESP3 types
     */
    public ReplyToLuaConverter(LuaStack stack, boolean isResp3, BulkPusher bulks) {
        this.stack = stack;
        this.isResp3 = isResp3;
        this.bulks = bulks;
    }

    /** Returns the cost of the reply, in the steps of revision 1. */
    public long cost() {
        return STEPS_PER_VALUE * values + textSteps;
    }

    /** Returns the number of values in the reply, including its aggregates. */
    public long values() {
        return values;
    }

    /** Whether the whole reply is an error. */
    public boolean isError() {
        return isError;
    }

    /** Whether a string is missing from the reply, because Lua's call stack was too deep to create it. */
    public boolean isIncomplete() {
        return isIncomplete;
    }

    private void open(AggregateKind kind, int size) {
        stack.reserve(8);
        stack.lua.lua_createtable(
                stack.state, kind == AggregateKind.ARRAY ? size : 0, kind == AggregateKind.ARRAY ? 0 : size);
        if (size == 0) {
            close(kind);
            return;
        }
        if (depth == kinds.length) {
            kinds = Arrays.copyOf(kinds, 2 * depth + 2);
            left = Arrays.copyOf(left, kinds.length);
            done = Arrays.copyOf(done, kinds.length);
        }
        kinds[depth] = kind;
        left[depth] = kind == AggregateKind.MAP ? 2 * size : size;
        done[depth++] = 0;
    }

    /** Finishes the aggregate whose completed table is on top of the stack. */
    private void close(AggregateKind kind) {
        if (kind != AggregateKind.ARRAY) {
            stack.lua.lua_createtable(stack.state, 0, 1);
            stack.push(kind == AggregateKind.MAP ? "map" : "set");
            stack.lua.lua_pushvalue(stack.state, -3);
            stack.lua.lua_rawset(stack.state, -3);
            stack.lua.lua_remove(stack.state, -2);
        }
        add();
    }

    /** Adds the value on top of the stack to the enclosing aggregate, if there is one. */
    private void add() {
        values++;
        if (depth == 0) {
            return;
        }
        int here = depth - 1;
        done[here]++;
        switch (kinds[here]) {
            case ARRAY -> stack.lua.lua_rawseti(stack.state, -2, done[here]);
            case SET -> {
                makeKey();
                stack.lua.lua_pushboolean(stack.state, 1);
                stack.lua.lua_rawset(stack.state, -3);
            }
            case MAP -> {
                if (done[here] % 2 != 0) {
                    makeKey();
                } else if (stack.type(-1) == LuaStack.NIL) {
                    // Storing nil would leave a table entry without a value.
                    stack.lua.lua_pop(stack.state, 2);
                } else {
                    stack.lua.lua_rawset(stack.state, -3);
                }
            }
        }
        if (--left[here] == 0) {
            depth--;
            close(kinds[here]);
        }
    }

    /**
     * Makes the value on top of the stack usable as a key: nil becomes false, and a table is replaced by its handle.
     */
    private void makeKey() {
        if (stack.type(-1) == LuaStack.NIL) {
            stack.lua.lua_pop(stack.state, 1);
            stack.lua.lua_pushboolean(stack.state, 0);
        } else if (stack.type(-1) == LuaStack.TABLE) {
            stack.apply("stored", 1);
        }
    }

    private void wrapped(String field, String text) {
        stack.lua.lua_createtable(stack.state, 0, 1);
        stack.push(field);
        stack.push(text);
        stack.lua.lua_rawset(stack.state, -3);
        add();
    }

    @Override
    public void simple(String text) {
        wrapped("ok", text);
    }

    @Override
    public void error(String message) {
        isError = depth == 0;
        wrapped("err", message);
    }

    @Override
    public void integer(long value) {
        stack.lua.lua_pushnumber(stack.state, (double) value);
        add();
    }

    @Override
    public void bulk(byte[] bytes, int offset, int length) {
        isIncomplete |= !bulks.push(stack, bytes, offset, length);
        textSteps += length / 50;
        add();
    }

    @Override
    public void nil() {
        if (isResp3) {
            stack.lua.lua_pushnil(stack.state);
        } else {
            stack.lua.lua_pushboolean(stack.state, 0);
        }
        add();
    }

    @Override
    public void nilArray() {
        nil();
    }

    @Override
    public void array(int size) {
        open(AggregateKind.ARRAY, size);
    }

    @Override
    public void map(int size) {
        if (isResp3) {
            open(AggregateKind.MAP, size);
        } else {
            open(AggregateKind.ARRAY, 2 * size);
        }
    }

    @Override
    public void entries(int size) {
        open(isResp3 ? AggregateKind.MAP : AggregateKind.ARRAY, size);
    }

    @Override
    public void entry() {
        if (!isResp3) {
            array(2);
        }
    }

    @Override
    public void set(int size) {
        open(isResp3 ? AggregateKind.SET : AggregateKind.ARRAY, size);
    }

    @Override
    public void decimal(double value) {
        decimal(LuaNumbers.text(value));
    }

    @Override
    public void decimal(String number) {
        if (!isResp3) {
            text(number);
            return;
        }
        stack.lua.lua_createtable(stack.state, 0, 1);
        stack.push("double");
        stack.lua.lua_pushnumber(stack.state, value(number));
        stack.lua.lua_rawset(stack.state, -3);
        add();
    }

    private static double value(String number) {
        return switch (number) {
            case "inf" -> Double.POSITIVE_INFINITY;
            case "-inf" -> Double.NEGATIVE_INFINITY;
            case "nan", "-nan" -> Double.NaN;
            default -> Double.parseDouble(number);
        };
    }

    @Override
    public void bool(boolean value) {
        if (isResp3) {
            stack.lua.lua_pushboolean(stack.state, value ? 1 : 0);
            add();
        } else {
            integer(value ? 1 : 0);
        }
    }

    @Override
    public void verbatim(String text) {
        if (!isResp3) {
            text(text);
            return;
        }
        stack.lua.lua_createtable(stack.state, 0, 1);
        stack.push("verbatim_string");
        stack.lua.lua_createtable(stack.state, 0, 2);
        stack.push("string");
        stack.push(text.getBytes(StandardCharsets.UTF_8));
        stack.lua.lua_rawset(stack.state, -3);
        stack.push("format");
        stack.push("txt");
        stack.lua.lua_rawset(stack.state, -3);
        stack.lua.lua_rawset(stack.state, -3);
        add();
    }
}
