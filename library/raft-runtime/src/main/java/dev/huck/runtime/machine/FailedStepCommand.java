package dev.huck.runtime.machine;

import dev.huck.raft.api.Command;
import dev.huck.runtime.entry.CommandPosition;
import dev.huck.runtime.entry.SessionTag;
import org.jspecify.annotations.Nullable;

/**
 * An internal log command with which the members decide the outcome of a step that has thrown an {@link Error}.
 *
 * @param kind what the sender says about the step
 * @param argument for {@link Kind#DROP}, the last index that the sender has read; otherwise the sender's store id
 */
public record FailedStepCommand(Kind kind, ApplyStep step, long argument) {
    private static final String NAME = "failed-step";

    /** What a member says about a step. The names are written to the log. */
    public enum Kind {
        /** The step has failed on the sender, which has never completed it. This is a vote for dropping the step. */
        FAILED,
        /** The step has failed on the sender, which may have completed it earlier. This is no vote. */
        REPLAY_FAILED,
        /** The sender has completed the step, so every node must complete it. */
        RUN,
        /** No node has completed the step, and every node must skip it. */
        DROP
    }

    /** Returns the command as it is written to the log. */
    public Command encode() {
        return Command.of(SessionTag.ENGINE, NAME, kind.name(), step.index(), step.number(), argument);
    }

    /** Decodes a command; null if it is any other command. */
    public static @Nullable FailedStepCommand decode(Command command) {
        if (command.count() != 5 || !command.name().equals(SessionTag.ENGINE) || !command.is(0, NAME)) {
            return null;
        }
        return new FailedStepCommand(
                Kind.valueOf(command.string(1)),
                new ApplyStep(command.integer(2), (int) command.integer(3)),
                command.integer(4));
    }

    /**
     * Whether this command drops its step. A {@link Kind#DROP} counts only directly after the last entry that its sender
     * has read. So no other decision precedes it, which a node can rely on even if its snapshot covers the earlier log.
     */
    public boolean dropsAt(CommandPosition position) {
        return kind == Kind.DROP && position.equals(new CommandPosition(argument + 1, 0));
    }
}
