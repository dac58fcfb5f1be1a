package dev.huck.raft.core.server.connection;

import dev.huck.raft.api.Command;
import dev.huck.raft.core.platform.logging.AuditLog;
import dev.huck.raft.core.platform.logging.AuditLog.Actor;
import dev.huck.raft.core.platform.logging.RedactedCommand;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * Writes the audit lines of one client. The outcome is read from the reply, so it makes no difference which node or how many
 * shards have run the command. Connection's thread only.
 */
final class SessionAudit {
    private final Queue<PendingLine> pending = new ConcurrentLinkedQueue<>();

    /**
     * Returns the observer that writes a command's line.
     *
     * @param isQueued whether the command is part of a transaction. Unless it is refused, it gets its line when it runs
     */
    ClientChannels.ReplyObserver begin(Actor actor, Command command, boolean isQueued) {
        PendingLine line = new PendingLine(actor, RedactedCommand.of(command), isQueued);
        pending.add(line);
        return line;
    }

    /** Writes the lines of the unanswered commands, which may still take effect. */
    void closed() {
        for (PendingLine line = pending.poll(); line != null; line = pending.poll()) {
            if (!line.isQueued) {
                AuditLog.write(line.actor, line.command, "UNKNOWN the connection was closed before the reply");
            }
        }
    }

    private final class PendingLine implements ClientChannels.ReplyObserver {
        private final RedactedCommand command;
        private final boolean isQueued;
        private volatile Actor actor;

        PendingLine(Actor actor, RedactedCommand command, boolean isQueued) {
            this.actor = actor;
            this.command = command;
            this.isQueued = isQueued;
        }

        @Override
        public void onGroup(String group) {
            actor = actor.inGroup(group);
        }

        @Override
        public void onReply(@Nullable String error) {
            // After a redirect, the client sends the command to another node, which writes the line.
            boolean isRedirect = error != null && (error.startsWith("TRY ") || error.startsWith("MOVED "));
            if (pending.remove(this) && !isRedirect && (error != null || !isQueued)) {
                AuditLog.write(actor, command, error);
            }
        }
    }
}
