package dev.huck.raft.core.group.routing;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.api.Reply;
import dev.huck.raft.core.engine.reply.RecordedOutput;
import dev.huck.raft.core.server.connection.ConnectionSettings;
import dev.huck.raft.core.server.connection.GroupChannel;
import dev.huck.raft.core.server.connection.ResolvedCommand;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A command on its way to a group, with the state that its connection had when the client sent it.
 *
 * @param command null for a request that only brings the group's tracking up to date, or that runs the {@code operation}
 * @param resolved the result of the router's lookup and check of permissions; null to leave both to the channel
 * @param isReserved whether the router has reserved the command's memory
 * @param operation a call of the default group's channel; null for a command
 * @param slot the place of the reply; null for a request of the router itself
 * @param since when the client sent the command
 * @param onAnswer receives the reply
 */
public record RoutedCommand(
        @Nullable Command command,
        @Nullable ResolvedCommand resolved,
        boolean isReserved,
        @Nullable Consumer<GroupChannel> operation,
        ReadOptions options,
        ConnectionSettings settings,
        ReplyMerger.@Nullable Slot slot,
        long since,
        Consumer<ReplyMerger.Item> onAnswer) {
    /** Returns a request of the router itself, which changes the tracking and whose reply is ignored. */
    public static RoutedCommand tracking(ConnectionSettings settings, long since) {
        return new RoutedCommand(null, null, false, null, ReadOptions.DEFAULT, settings, null, since, ignored -> {});
    }

    /** Returns a copy that the channel need not resolve again; with null, a copy that the channel resolves. */
    public RoutedCommand resolvedAs(@Nullable ResolvedCommand result) {
        return new RoutedCommand(command, result, isReserved, operation, options, settings, slot, since, onAnswer);
    }

    /** Returns a copy that passes its reply to another receiver. */
    public RoutedCommand answering(Consumer<ReplyMerger.Item> receiver) {
        return new RoutedCommand(command, resolved, isReserved, operation, options, settings, slot, since, receiver);
    }

    /** Returns a request with another command, which contributes to the same reply. */
    public RoutedCommand part(Command other, Consumer<ReplyMerger.Item> receiver) {
        return new RoutedCommand(other, null, false, null, options, settings, slot, since, receiver);
    }

    /** Returns a copy with an equivalent command, which needs no further check of permissions if this one needs none. */
    public RoutedCommand replacedBy(Command other) {
        return new RoutedCommand(
                other,
                resolved == null ? null : resolved.withCommand(other),
                isReserved,
                operation,
                options,
                settings,
                slot,
                since,
                onAnswer);
    }

    /** Returns a linearizable read of the router itself, with all permissions. */
    public RoutedCommand query(Command read, Consumer<ReplyMerger.Item> receiver) {
        return new RoutedCommand(
                read, null, false, null, ReadOptions.at(Consistency.HIGH), settings.asOwner(), slot, since, receiver);
    }

    /** Like {@link #part}, for a call of the default group's channel. */
    public RoutedCommand operating(Consumer<GroupChannel> call, Consumer<ReplyMerger.Item> receiver) {
        return new RoutedCommand(null, null, false, call, options, settings, slot, since, receiver);
    }

    /** Returns a copy with all permissions. */
    public RoutedCommand asOwner() {
        return new RoutedCommand(
                command, null, isReserved, operation, options, settings.asOwner(), slot, since, onAnswer);
    }

    public void answer(RecordedOutput reply) {
        onAnswer.accept(new ReplyMerger.Item(reply, null, null));
    }

    public void answer(Consumer<Reply> respond) {
        onAnswer.accept(ReplyMerger.Item.of(client -> respond.accept(client.replies())));
    }

    /** Returns a copy whose wait for a replica begins at the given time. */
    public RoutedCommand sentAt(long now) {
        return new RoutedCommand(command, resolved, isReserved, operation, options, settings, slot, now, onAnswer);
    }

    public void fail(String error) {
        answer(RecordedOutput.error(error));
    }
}
