package dev.huck.example.clone.command.support;

import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.ReadHandler;
import dev.huck.raft.api.WriteHandler;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Refuses the writes of clients, as a Redis replica does, while the cluster is fenced or copies another server. A {@link Fence} also
 * refuses their reads, whose results would be outdated.
 */
public final class ReadOnlyMode {
    /** Marks the context of the writes that an import brings, which are never refused. */
    public interface ImportContext {}

    private static final String COPY_ERROR = "READONLY this cluster is a copy that follow or import writes to: send"
            + " writes to its source, until an operator switches over or runs promote";
    private static final String VERSION_5_COPY_ERROR = "READONLY this cluster is being filled by import or follow; it"
            + " takes writes when that is done, or after IMPORT END";

    private CommandTable commands = CommandTable.EMPTY;
    private BooleanSupplier isImporting = () -> false;
    private volatile Fence fence = Fence.NONE;

    /** Sets the command table, whose flags mark the commands that change data. */
    public void setCommandTable(CommandTable table) {
        commands = table;
    }

    /** Sets the test of whether an import is in progress, which any thread may call. */
    public void setImportCheck(BooleanSupplier check) {
        isImporting = check;
    }

    /** Thread-safe. */
    public boolean isImporting() {
        return isImporting.getAsBoolean();
    }

    /** Thread-safe. */
    public Fence fence() {
        return fence;
    }

    public void setFence(Fence value) {
        fence = value;
    }

    /** Whether this replica refuses writes. Any thread may ask, but the replica may lag behind the cluster. */
    public boolean isOn() {
        return isImporting.getAsBoolean() || fence.isSet();
    }

    /** Returns the error for a write; null if writes are accepted. */
    public @Nullable String refusal(ReadContext context) {
        if (!isOn() || context instanceof ImportContext) {
            return null;
        } else if (isImporting.getAsBoolean()) {
            return CommandVersionGate.isBeforeRedis8(context) ? VERSION_5_COPY_ERROR : COPY_ERROR;
        }
        return fence.error();
    }

    /** Wraps a write handler so that it is refused. The commands of transactions and scripts pass through here too. */
    public WriteHandler around(WriteHandler handler) {
        return (context, command, reply) -> {
            requireNotMoved(context, command);
            String refusal = refusal(context);
            if (refusal != null && changesData(command)) {
                throw new CommandException(refusal);
            }
            handler.run(context, command, reply);
        };
    }

    /** Like {@link #around}, for a read. */
    public ReadHandler aroundRead(ReadHandler handler) {
        return (context, command, reply) -> {
            requireNotMoved(context, command);
            handler.run(context, command, reply);
        };
    }

    private void requireNotMoved(ReadContext context, Command command) {
        String error = fence.readError();
        if (error != null && !(context instanceof ImportContext) && !passesFence(command)) {
            throw new CommandException(error);
        }
    }

    /**
     * Operators still need their commands, and a switchover compares the functions. An internal command settles a pop, or carries
     * other commands that are checked themselves, unless it stands for a client's blocking read.
     */
    private boolean passesFence(Command command) {
        CommandSpec spec = commands.spec(command);
        return spec != null
                && (spec.flags().contains("admin")
                        || command.name().equals("function")
                        || (spec.flags().contains("internal") && !spec.flags().contains("blocking")));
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
