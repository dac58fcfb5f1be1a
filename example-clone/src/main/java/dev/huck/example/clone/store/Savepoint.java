package dev.huck.example.clone.store;

import dev.huck.btree.UndoLog;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.api.WriteHandler;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Runs a write as a whole or not at all. If it exceeds a limit of Huck's own, its changes are undone, together with its messages, its signals
 * and its part of the replication stream. Any other error undoes nothing, as in Redis.
 */
public final class Savepoint {
    private final Database database;
    private final UndoLog undoLog;
    private long initialDataBytes;

    /** The error of the first limit that the running write has exceeded. */
    private @Nullable String exceeded;

    Savepoint(Database database, UndoLog undoLog) {
        this.database = database;
        this.undoLog = undoLog;
    }

    /** Whether the running write may still be undone. */
    public boolean isSet() {
        return undoLog.isRecording();
    }

    /** See {@link UndoLog#onRollBack}. */
    public void onRollBack(Runnable step, long bytes) {
        undoLog.onRollBack(step, bytes);
    }

    /** Records that the running write must be undone, even if a script catches the error. */
    public void onLimit(String error) {
        if (isSet() && exceeded == null) {
            exceeded = error;
        }
    }

    public boolean isExceeded() {
        return exceeded != null;
    }

    /**
     * Checks that the running write may go on with another command.
     *
     * @throws LimitException if it has exceeded a limit, or the heap has no room for what it has overwritten
     */
    public void check(long dataBytes) {
        if (exceeded != null) {
            throw new LimitException(exceeded);
        } else if (isSet()) {
            database.memoryGuard()
                    .checkUndoLog(
                            initialDataBytes,
                            dataBytes,
                            undoLog.bytes(database.settings().heapSize()));
        }
    }

    /** @param errorPrefix precedes the error of a limit */
    public void run(WriteHandler handler, WriteContext context, Command command, Reply reply, String errorPrefix)
            throws IOException {
        // This executes the buffered writes of earlier commands.
        initialDataBytes = database.estimatedBytes() + database.wastedBytes(true);
        long changes = database.countChanges();
        undoLog.begin();
        undoLog.onRollBack(context.savepoint(), 0);
        undoLog.onRollBack(database.effects().savepoint(), 0);
        undoLog.onRollBack(database.watchVersions().savepoint(), 0);
        try {
            handler.run(context, command, reply);
            if (database.countChanges() != changes) {
                database.memoryGuard().checkReply(context.replyBytes());
            }
        } catch (LimitException e) {
            onLimit(String.valueOf(e.getMessage()));
        } catch (RuntimeException e) {
            if (exceeded == null) {
                undoLog.commit();
                throw e;
            }
        }
        String error = exceeded;
        if (error == null) {
            undoLog.commit();
            return;
        }
        exceeded = null;
        database.rollBack();
        throw new CommandException(errorPrefix + error + ". Nothing was executed");
    }
}
