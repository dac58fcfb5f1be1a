package dev.huck.runtime.queue;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.ReadHandler;
import dev.huck.runtime.reply.ExactlyOneReplyGuard;
import dev.huck.runtime.reply.RecordedReply;

/**
 * One run of a read on a captured state. The state machine thread creates it, a thread for reads calls {@link #run}, and then hands it
 * back. Only {@link #cancel} may be called meanwhile.
 */
public final class ConcurrentRead {
    private final ReadHandler.Captured handler;
    private final Command command;
    private final ReadContext context;
    private final RecordedReply reply;
    private final boolean precedesWrite;
    private volatile boolean isCancelled;
    private boolean isFinished;

    /** @param precedesWrite whether a later write of the connection has run since, so that the read can't be repeated */
    public ConcurrentRead(
            ReadHandler.Captured handler,
            Command command,
            ReadContext context,
            long maxReplyBytes,
            boolean precedesWrite) {
        this.handler = handler;
        this.command = command;
        this.context = context;
        this.reply = new RecordedReply(maxReplyBytes);
        this.precedesWrite = precedesWrite;
    }

    /** Records the reply, and releases the captured state. */
    public void run(Machine author) {
        try {
            if (!isCancelled) {
                record(author);
            }
        } finally {
            handler.discard();
        }
    }

    private void record(Machine author) {
        ExactlyOneReplyGuard guard = ExactlyOneReplyGuard.ofConnection(() -> {});
        guard.beginRead(reply);
        guard.writtenBy(author);
        try {
            handler.run(context, command, guard);
        } catch (Throwable e) {
            guard.failRead(command, e);
        }
        guard.end(command);
    }

    public void cancel() {
        isCancelled = true;
    }

    public void markFinished() {
        isFinished = true;
    }

    public boolean isFinished() {
        return isFinished;
    }

    public boolean precedesWrite() {
        return precedesWrite;
    }

    public ReadContext context() {
        return context;
    }

    public RecordedReply reply() {
        return reply;
    }
}
