package dev.huck.raft.core.group.routing;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.spi.TrackingOptions;
import dev.huck.raft.core.engine.reply.RecordedOutput;
import dev.huck.raft.core.server.connection.ClientHandler;
import dev.huck.raft.core.server.connection.ConnectionSettings;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A command on its way to a group, with the state that its connection had when the client sent it.
 *
 * @param command null for a request that only brings the group's tracking up to date, or that runs the {@code operation}
 * @param operation a call of the default group's handler; null for a command
 * @param slot the place of the reply; null for a request of the router itself
 * @param since when the client sent the command
 * @param onAnswer receives the reply
 */
record RoutedCommand(
        @Nullable Command command,
        @Nullable Consumer<ClientHandler> operation,
        ReadOptions options,
        ConnectionSettings settings,
        @Nullable TrackingOptions tracking,
        ReplyMerger.@Nullable Slot slot,
        long since,
        Consumer<ReplyMerger.Item> onAnswer) {
    /** Returns a copy that passes its reply to another receiver. */
    RoutedCommand answering(Consumer<ReplyMerger.Item> receiver) {
        return new RoutedCommand(command, operation, options, settings, tracking, slot, since, receiver);
    }

    /** Returns a request with another command, which contributes to the same reply. */
    RoutedCommand part(Command other, Consumer<ReplyMerger.Item> receiver) {
        return new RoutedCommand(other, null, options, settings, tracking, slot, since, receiver);
    }

    /** Like {@link #part}, for a call of the default group's handler. */
    RoutedCommand operating(Consumer<ClientHandler> call, Consumer<ReplyMerger.Item> receiver) {
        return new RoutedCommand(null, call, options, settings, tracking, slot, since, receiver);
    }

    /** Returns a copy with all permissions. */
    RoutedCommand asOwner() {
        return new RoutedCommand(command, operation, options, settings.asOwner(), tracking, slot, since, onAnswer);
    }

    void answer(RecordedOutput reply) {
        onAnswer.accept(new ReplyMerger.Item(reply, null, null));
    }

    void answer(Consumer<Reply> respond) {
        onAnswer.accept(ReplyMerger.Item.of(client -> respond.accept(client.replies())));
    }

    /** Returns a copy whose wait for a replica begins at the given time. */
    RoutedCommand sentAt(long now) {
        return new RoutedCommand(command, operation, options, settings, tracking, slot, now, onAnswer);
    }

    /** Returns a request of the router itself, which changes the tracking and whose reply is ignored. */
    RoutedCommand trackingOnly() {
        return new RoutedCommand(null, null, options, settings, tracking, null, since, ignored -> {});
    }

    void fail(String error) {
        answer(RecordedOutput.error(error));
    }
}
