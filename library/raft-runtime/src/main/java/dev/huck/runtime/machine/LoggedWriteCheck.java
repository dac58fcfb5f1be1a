package dev.huck.runtime.machine;

import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Machine;
import dev.huck.runtime.entry.OutcomeRecord.Outcome;
import dev.huck.runtime.program.SchemaTable;
import org.jspecify.annotations.Nullable;

/**
 * Decides what it means that {@link Machine#command} does not take a logged write. Some program has routed that write, so
 * either this program can't read it, or every program refuses it at this point.
 */
final class LoggedWriteCheck {
    private static final Caller ANY_CLIENT = new Caller.Unknown();

    private LoggedWriteCheck() {}

    /**
     * Whether the refusal is the write's result on every node and in every replay.
     *
     * @param thrown what the state machine has thrown; null if it has declared no write
     * @param earlier the write's outcome in an earlier process; null if that is unknown
     * @param recordedSchema the schema that all members ran last
     */
    static boolean isResult(
            Machine machine,
            Command command,
            @Nullable RuntimeException thrown,
            @Nullable Outcome earlier,
            String recordedSchema) {
        if (earlier != null) {
            return earlier != Outcome.ACCEPTED;
        }
        boolean isAdditionOfNewerProgram =
                thrown instanceof CommandException && SchemaTable.isUnknownAddition(machine, command, recordedSchema);
        return isAdditionOfNewerProgram || isRoutedAsWrite(machine, command);
    }

    /** A program that would log the write itself refuses it because of the state, which is the same everywhere. */
    private static boolean isRoutedAsWrite(Machine machine, Command command) {
        RecordingApplier routing = new RecordingApplier(ANY_CLIENT);
        try {
            machine.command(routing, command);
        } catch (RuntimeException e) {
            return false;
        }
        return routing.call() == RecordingApplier.ApplierMethod.WRITE;
    }
}
