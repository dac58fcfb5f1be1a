package dev.huck.common;

import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.CommandTable;

/**
 * For Huck's own state machines, whose releases have logged some invalid writes and refused them only when applied. A
 * later build that refuses such a write sooner must not stop the node that replays it.
 */
public final class LoggedRefusals {
    private LoggedRefusals() {}

    /** Makes a refusal the result of a logged write that the table declares, and otherwise throws the refusal. */
    @SuppressWarnings("ReferenceEquality")
    public static void applyOrThrow(CommandException refusal, CommandTable table, Applier applier, Command command) {
        CommandSpec spec = applier.caller() == Caller.NONE ? table.spec(command) : null;
        if (spec == null || !(spec.flags().contains("write") || spec.flags().contains("may_replicate"))) {
            throw refusal;
        }
        applier.write(
                (context, same, reply) -> {
                    throw refusal;
                },
                command);
    }
}
