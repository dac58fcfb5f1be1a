package dev.huck.runtime.connection;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.spi.ClientConnection;
import dev.huck.runtime.logging.AuditLog;
import dev.huck.runtime.logging.AuditLog.Actor;
import dev.huck.runtime.logging.RedactedCommand;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * Writes the audit lines of one client. The outcome is read from the reply, so it makes no difference which node or how many
 * shards have run the command. Connection's thread only.
 */
final class SessionAudit {
    private final Queue<PendingLine> pending = new ConcurrentLinkedQueue<>();

    private final ClientConnection connection;
    private volatile boolean isOn;
    private volatile String forwardedFor = "";

    SessionAudit(ClientConnection connection, boolean isOn) {
        this.connection = connection;
        this.isOn = isOn;
    }

    /** Leaves the lines out, for a client that runs a part of another client's command. Thread-safe. */
    void turnOff() {
        isOn = false;
    }

    /** Thread-safe. */
    void setForwardedFor(String address) {
        forwardedFor = address;
    }

    /**
     * Returns the observer that writes a command's line; null if the command gets no line. A part of a transaction gets its line
     * here only if it is refused, and so does {@code SHUTDOWN}, which has no reply.
     */
    ClientChannels.@Nullable ReplyObserver begin(
            ResolvedCommand resolved, @Nullable String user, String group, int database, boolean isQueued) {
        if (!isOn || !resolved.lookup().mayBeAudited() || !AuditLog.isAudited(resolved.spec())) {
            return null;
        }
        Command command = resolved.command();
        boolean hasNoReply =
                command.name().equals("shutdown") && resolved.lookup().isBuiltIn();
        Actor actor = new Actor(user, connection.remote(), forwardedFor, group, database);
        PendingLine line = new PendingLine(actor, RedactedCommand.of(command), isQueued || hasNoReply);
        pending.add(line);
        return line;
    }

    /** Writes the lines of the unanswered commands, which may still take effect. */
    void closed() {
        for (PendingLine line = pending.poll(); line != null; line = pending.poll()) {
            if (!line.isLoggedWhenRun) {
                AuditLog.write(line.actor, line.command, "UNKNOWN the connection was closed before the reply");
            }
        }
    }

    private final class PendingLine implements ClientChannels.ReplyObserver {
        private final RedactedCommand command;
        private final boolean isLoggedWhenRun;
        private volatile Actor actor;

        PendingLine(Actor actor, RedactedCommand command, boolean isLoggedWhenRun) {
            this.actor = actor;
            this.command = command;
            this.isLoggedWhenRun = isLoggedWhenRun;
        }

        @Override
        public void onGroup(String group) {
            actor = actor.inGroup(group);
        }

        @Override
        public void onReply(@Nullable String error) {
            // After a redirect, the client sends the command to another node, which writes the line.
            boolean isRedirect = error != null && (error.startsWith("TRY ") || error.startsWith("MOVED "));
            if (pending.remove(this) && !isRedirect && (error != null || !isLoggedWhenRun)) {
                AuditLog.write(actor, command, error);
            }
        }
    }
}
