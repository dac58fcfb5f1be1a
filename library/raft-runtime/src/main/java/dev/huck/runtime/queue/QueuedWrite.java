package dev.huck.runtime.queue;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Responder;
import dev.huck.runtime.logging.AuditLog.Actor;
import org.jspecify.annotations.Nullable;

/** An operation that needs a committed log entry. */
public final class QueuedWrite extends QueuedClientCommand {
    /** Who has sent the write, for the audit lines of its nested commands; null for the client of a follower. */
    private @Nullable Actor actor;

    private @Nullable Responder<Object> responder;
    private boolean isOutcomeUnknown;

    public QueuedWrite(ReplyQueue replies, Command command, @Nullable Responder<Object> responder) {
        super(replies, command, OperationState.WAITING);
        this.responder = responder;
    }

    public @Nullable Actor actor() {
        return actor;
    }

    public void setActor(@Nullable Actor value) {
        actor = value;
    }

    /** Returns the function from the routing pass that writes the reply. */
    public @Nullable Responder<Object> responder() {
        return responder;
    }

    /** Whether this is a failed write that may still take effect. */
    public boolean isOutcomeUnknown() {
        return isOutcomeUnknown;
    }

    public void markOutcomeUnknown() {
        isOutcomeUnknown = true;
        replies().reads.unknownWrites++;
    }

    @Override
    void markAnswered() {
        super.markAnswered();
        responder = null;
        if (isOutcomeUnknown) {
            replies().reads.unknownWrites--;
        }
    }
}
