package dev.huck.script.lua;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.script.lua.binding.LuaStack;

/**
 * Reads the arguments of {@code redis.call} as a command. Obtaining the bytes of a Lua string is the slowest call
 * through JNI, so Lua first joins the words of a short command.
 */
final class ScriptCommandReader {
    /** Lua's hash skips some bytes of a longer string, so commands that differ only in their key may collide. */
    private static final int MAX_FULLY_HASHED_BYTES = 31;

    // The first commands of a script are too few for collisions to matter, so they may be longer.
    private static final int MAX_EARLY_JOINED_BYTES = 95;
    private static final int EARLY_STEPS = 10_000;

    private final ScriptBudget budget;

    ScriptCommandReader(ScriptBudget budget) {
        this.budget = budget;
    }

    /**
     * Pops all values from the stack, and returns them as a command.
     *
     * @throws CommandException if the values are not a valid command
     */
    Command take(LuaStack stack) {
        int count = stack.top();
        if (count == 0) {
            throw new CommandException("ERR Please specify at least one argument for this redis lib call");
        }
        int[] bounds = new int[2 * count];
        long length = 0;
        for (int i = 0; i < count; i++) {
            bounds[2 * i] = (int) length;
            length += prepareWord(stack, i + 1);
            bounds[2 * i + 1] = (int) length;
        }
        String excess = budget.excess(length);
        if (excess != null) {
            throw new CommandException(budget.onLimit("ERR the script's command is " + excess));
        }
        budget.chargeValues(count);
        budget.chargeBytes(length);
        byte[] bytes = new byte[(int) length];
        if (length <= (budget.steps() < EARLY_STEPS ? MAX_EARLY_JOINED_BYTES : MAX_FULLY_HASHED_BYTES)) {
            stack.lua.lua_concat(stack.state, count);
            stack.view(1).get(bytes);
        } else {
            for (int i = 0; i < count; i++) {
                stack.view(i + 1).get(bytes, bounds[2 * i], bounds[2 * i + 1] - bounds[2 * i]);
            }
        }
        stack.top(0);
        return new Command(bytes, bounds);
    }

    /** Replaces a number by its text, and returns the length of the word. */
    private static int prepareWord(LuaStack stack, int index) {
        int type = stack.type(index);
        if (type == LuaStack.STRING) {
            return stack.lua.luaJ_len(stack.state, index);
        } else if (type != LuaStack.NUMBER) {
            throw new CommandException("ERR Lua redis lib command arguments must be strings or integers");
        }
        String text = NumberFormats.argument(stack.number(index));
        stack.push(text);
        stack.lua.lua_replace(stack.state, index);
        return text.length();
    }
}
