package dev.huck.example.clone.command.support;

import dev.huck.example.clone.store.CommandVersionGate;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.WriteHandler;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Refuses the writes of clients, as a Redis replica does, while the cluster is fenced or copies another server. */
public final class ReadOnlyMode {
    /** Marks the context of the writes that an import brings, which are never refused. */
    public interface ImportContext {}

    private static final String COPY_ERROR = "READONLY this cluster is a copy that follow or import writes to: send"
            + " writes to its source, until an operator switches over or runs promote";
    private static final String VERSION_5_COPY_ERROR = "READONLY this cluster is being filled by import or follow; it"
            + " takes writes when that is done, or after IMPORT END";

    private CommandTable commands = CommandTable.EMPTY;
    private BooleanSupplier isImporting = () -> false;
    private volatile String movedTo = "";

    /** Sets the command table, whose flags mark the commands that change data. */
    public void setCommandTable(CommandTable table) {
        commands = table;
    }

    /** Sets the test of whether an import is in progress, which any thread may call. */
    public void setImportCheck(BooleanSupplier check) {
        isImporting = check;
    }

    /** Returns where the data went when this cluster was fenced; empty if there is no fence. */
    public String movedTo() {
        return movedTo;
    }

    public void setMovedTo(String place) {
        movedTo = place;
    }

    /** Whether this replica refuses writes. Any thread may ask, but the replica may lag behind the cluster. */
    public boolean isOn() {
        return isImporting.getAsBoolean() || !movedTo.isEmpty();
    }

    /** Returns the error for a write; null if writes are accepted. */
    public @Nullable String refusal(ReadContext context) {
        if (!isOn() || context instanceof ImportContext) {
            return null;
        } else if (isImporting.getAsBoolean()) {
            return CommandVersionGate.isBeforeRedis8(context) ? VERSION_5_COPY_ERROR : COPY_ERROR;
        }
        return "READONLY the data has moved to " + movedTo + ": connect to that cluster";
    }

    /** Wraps a write handler so that it is refused. The commands of transactions and scripts pass through here too. */
    public WriteHandler around(WriteHandler handler) {
        return (context, command, reply) -> {
            String refusal = refusal(context);
            if (refusal != null && changesData(command)) {
                throw new CommandException(refusal);
            }
            handler.run(context, command, reply);
        };
    }

    /** Whether a command is a client's write. A script is not, because its flags and its commands decide. */
    public boolean changesData(Command command) {
        CommandSpec spec = commands.spec(command);
        return spec != null
                && spec.flags().contains("write")
                && !spec.flags().contains("internal")
                && !spec.flags().contains("admin");
    }
}
