package dev.huck.script.lua;

import dev.huck.script.lua.binding.LuaCallback;
import dev.huck.script.lua.binding.LuaStack;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Redis's {@code cjson} library. Its options apply only to the running script. */
final class CjsonLibrary {
    /** The greatest nesting depth that an option can allow, because each level takes some of the thread's stack. */
    private static final int MAX_DEPTH = 1_000;

    private static final int MAX_PRECISION = 14;
    private static final List<String> SWITCH = List.of("off", "on");

    /** The options. A switch is 0 or 1. */
    static final class CjsonOptions {
        int convertsSparse;
        int sparseRatio = 2;
        int sparseSafe = 10;
        int encodeDepth = MAX_DEPTH;
        int decodeDepth = MAX_DEPTH;
        int precision = MAX_PRECISION;
        int keepsBuffer = 1;
        /** 2 encodes NaN and infinity as null. */
        int encodesInvalid;

        int decodesInvalid = 1;

        boolean mayEncode(int depth) {
            return depth <= Math.min(encodeDepth, MAX_DEPTH);
        }

        boolean mayDecode(int depth) {
            return depth <= Math.min(decodeDepth, MAX_DEPTH);
        }
    }

    private final ScriptBudget budget;
    private CjsonOptions options = new CjsonOptions();

    CjsonLibrary(ScriptBudget budget) {
        this.budget = budget;
    }

    void resetOptions() {
        options = new CjsonOptions();
    }

    Map<String, LuaCallback> functions() {
        Map<String, LuaCallback> functions = new HashMap<>();
        functions.put("encode", stack -> {
            requireOneArgument(stack, "encode");
            new JsonEncoder(stack, options, budget).encode();
            return 1;
        });
        functions.put("decode", stack -> {
            requireOneArgument(stack, "decode");
            new JsonDecoder(stack, LuaLibraryException.requireString(stack, 1, "decode"), options, budget).decode();
            return 1;
        });
        addOption(functions, "encode_sparse_array", 3, call -> {
            options.convertsSparse = call.choice(options.convertsSparse, SWITCH);
            options.sparseRatio = call.integer(options.sparseRatio, 0, Integer.MAX_VALUE);
            options.sparseSafe = call.integer(options.sparseSafe, 0, Integer.MAX_VALUE);
        });
        addOption(functions, "encode_max_depth", 1, call -> {
            options.encodeDepth = call.integer(options.encodeDepth, 1, Integer.MAX_VALUE);
        });
        addOption(functions, "decode_max_depth", 1, call -> {
            options.decodeDepth = call.integer(options.decodeDepth, 1, Integer.MAX_VALUE);
        });
        addOption(functions, "encode_number_precision", 1, call -> {
            options.precision = call.integer(options.precision, 1, MAX_PRECISION);
        });
        addOption(functions, "encode_keep_buffer", 1, call -> {
            options.keepsBuffer = call.choice(options.keepsBuffer, SWITCH);
        });
        addOption(functions, "encode_invalid_numbers", 1, call -> {
            options.encodesInvalid = call.choice(options.encodesInvalid, List.of("off", "on", "null"));
        });
        addOption(functions, "decode_invalid_numbers", 1, call -> {
            options.decodesInvalid = call.choice(options.decodesInvalid, SWITCH);
        });
        return functions;
    }

    private static void requireOneArgument(LuaStack stack, String function) {
        if (stack.top() != 1) {
            throw LuaLibraryException.badArgument(1, function, "expected 1 argument");
        }
    }

    private static void addOption(
            Map<String, LuaCallback> functions, String name, int count, Consumer<OptionCall> change) {
        functions.put(name, stack -> {
            if (stack.top() > count) {
                throw LuaLibraryException.badArgument(count + 1, name, "found too many arguments");
            }
            stack.top(count);
            change.accept(new OptionCall(stack, name));
            return count;
        });
    }

    /** A call that sets options. Each method reads the next argument, and pushes and returns the option's new value. */
    private static final class OptionCall {
        private final LuaStack stack;
        private final String name;
        private int argument;

        OptionCall(LuaStack stack, String name) {
            this.stack = stack;
            this.name = name;
        }

        int integer(int current, int min, int max) {
            double value = stack.type(++argument) == LuaStack.NIL
                    ? current
                    : LuaLibraryException.requireNumber(stack, argument, name);
            if (!(value >= min && value <= max)) {
                throw LuaLibraryException.badArgument(1, name, "expected integer between " + min + " and " + max);
            }
            stack.lua.lua_pushinteger(stack.state, (long) value);
            return (int) value;
        }

        int choice(int current, List<String> choices) {
            int value = current;
            if (stack.type(++argument) == LuaStack.BOOLEAN) {
                value = stack.lua.lua_toboolean(stack.state, argument);
            } else if (stack.type(argument) != LuaStack.NIL) {
                String given = StandardCharsets.UTF_8
                        .decode(LuaLibraryException.requireString(stack, argument, name))
                        .toString();
                value = choices.indexOf(given);
                if (value < 0) {
                    throw LuaLibraryException.badArgument(argument, name, "invalid option '" + given + "'");
                }
            }
            if (value <= 1) {
                stack.lua.lua_pushboolean(stack.state, value);
            } else {
                stack.push(choices.get(value));
            }
            return value;
        }
    }
}
