package dev.huck.runtime.connection;

import dev.huck.runtime.queue.QueuedClientCommand;
import dev.huck.runtime.queue.ReplyQueue;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.BooleanSupplier;

/**
 * The requests of one client that keep running after their permissions were checked: commands that wait, and streams. Each change of the users
 * checks them again, and the client is disconnected if it could not send one of them any more. Thread-safe.
 */
final class StandingRequests {
    private record Waiting(QueuedClientCommand operation, BooleanSupplier isPermitted) {
        boolean isAnswered() {
            return operation.state() == QueuedClientCommand.OperationState.GONE;
        }
    }

    private final ReplyQueue replies;

    /** In the order in which the commands are answered. */
    private final Queue<Waiting> commands = new ArrayDeque<>(0);

    private final List<BooleanSupplier> streams = new ArrayList<>();

    StandingRequests(ReplyQueue replies) {
        this.replies = replies;
    }

    /** Requires a permission until a queued command is answered. */
    void addCommand(QueuedClientCommand operation, BooleanSupplier isPermitted) {
        synchronized (this) {
            while (!commands.isEmpty() && commands.element().isAnswered()) {
                commands.remove();
            }
            commands.add(new Waiting(operation, isPermitted));
        }
        checkNew(isPermitted);
    }

    /** Requires a permission until the client is closed. */
    void addStream(BooleanSupplier isPermitted) {
        synchronized (this) {
            streams.add(isPermitted);
        }
        checkNew(isPermitted);
    }

    /** The users may have changed between the request's own check and its registration. */
    private void checkNew(BooleanSupplier isPermitted) {
        if (!isPermitted.getAsBoolean()) {
            replies.abort();
        }
    }

    /** State machine thread only, because that thread answers the commands. */
    synchronized boolean arePermitted() {
        return streams.stream().allMatch(BooleanSupplier::getAsBoolean)
                && commands.stream()
                        .allMatch(
                                each -> each.isAnswered() || each.isPermitted().getAsBoolean());
    }
}
