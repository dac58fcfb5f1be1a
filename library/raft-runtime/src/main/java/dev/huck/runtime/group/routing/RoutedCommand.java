package dev.huck.runtime.group.routing;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.api.Reply;
import dev.huck.runtime.connection.ConnectionSettings;
import dev.huck.runtime.connection.GroupChannel;
import dev.huck.runtime.connection.ResolvedCommand;
import dev.huck.runtime.reply.RecordedOutput;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A command on its way to a group, with the state that its connection had when the client sent it. A client's command is also
 * the slot of its reply in the client's {@link ReplyOrder}, so it is the router's only object for an ordinary command. A request
 * that the router derives from it has a receiver for its reply instead. Guarded by the {@link RouterLock}.
 */
public final class RoutedCommand extends ReplyOrder.Slot {
    private final @Nullable Consumer<GroupChannel> operation;
    private final ReadOptions options;
    private final ConnectionSettings settings;

    private @Nullable Command command;
    private @Nullable ResolvedCommand resolved;
    private long since;
    private boolean isReserved;
    private ReplyOrder.@Nullable Slot slot = this;
    private @Nullable Consumer<RecordedOutput> receiver;
    private @Nullable Runnable afterAnswer;

    /**
     * Creates a client's request, for {@link ClientOutput#add}.
     *
     * @param command null for a request that runs the operation, or that the router answers
     * @param operation a call of the default group's channel; null for a command
     * @param since when the client sent the command
     */
    public RoutedCommand(
            @Nullable Command command,
            @Nullable Consumer<GroupChannel> operation,
            ReadOptions options,
            ConnectionSettings settings,
            long since) {
        this.command = command;
        this.operation = operation;
        this.options = options;
        this.settings = settings;
        this.since = since;
        this.isReserved = true;
    }

    // ---- requests of the router

    /** Returns a request that only brings a group's tracking up to date, and whose reply is ignored. */
    public static RoutedCommand tracking(ConnectionSettings settings, long since) {
        RoutedCommand request = new RoutedCommand(null, null, ReadOptions.DEFAULT, settings, since);
        request.slot = null;
        request.receiver = ignored -> {};
        return request;
    }

    /** Returns a copy that passes its reply to a receiver, which then answers this request. */
    public RoutedCommand answering(Consumer<RecordedOutput> onAnswer) {
        RoutedCommand copy = derive(new RoutedCommand(command, operation, options, settings, since), onAnswer);
        copy.resolved = resolved;
        copy.isReserved = isReserved;
        return copy;
    }

    /** Returns a request with another command, which contributes to the same reply. */
    public RoutedCommand part(Command other, Consumer<RecordedOutput> onAnswer) {
        return derive(new RoutedCommand(other, null, options, settings, since), onAnswer);
    }

    /** Like {@link #part}, for a linearizable read with all permissions. */
    public RoutedCommand query(Command read, Consumer<RecordedOutput> onAnswer) {
        ReadOptions linearizable = ReadOptions.at(Consistency.HIGH);
        return derive(new RoutedCommand(read, null, linearizable, settings.asOwner(), since), onAnswer);
    }

    /** Like {@link #part}, for a call of the default group's channel. */
    public RoutedCommand operating(Consumer<GroupChannel> call, Consumer<RecordedOutput> onAnswer) {
        return derive(new RoutedCommand(null, call, options, settings, since), onAnswer);
    }

    /** Returns a copy with all permissions, whose parts have them too. */
    public RoutedCommand asOwner() {
        return derive(new RoutedCommand(command, operation, options, settings.asOwner(), since), this::answer);
    }

    private RoutedCommand derive(RoutedCommand derived, Consumer<RecordedOutput> onAnswer) {
        derived.isReserved = false;
        derived.slot = slot;
        derived.receiver = onAnswer;
        return derived;
    }

    // ---- the way to the group

    /** Returns null if there is no command, and once the reply is written. */
    public @Nullable Command command() {
        return command;
    }

    /** Puts an equivalent command in this one's place, which needs no further check of permissions if this one needs none. */
    public void replaceCommand(Command other) {
        command = other;
        resolved = resolved == null ? null : resolved.withCommand(other);
    }

    /** Returns the result of the router's lookup and check of permissions; null to leave both to the channel. */
    public @Nullable ResolvedCommand resolved() {
        return resolved;
    }

    public void setResolved(@Nullable ResolvedCommand result) {
        resolved = result;
    }

    /** Returns when the command began to wait for a replica. */
    public long since() {
        return since;
    }

    /** Restarts the wait for a replica, and returns this request. */
    public RoutedCommand waitingSince(long now) {
        since = now;
        return this;
    }

    public ReadOptions options() {
        return options;
    }

    public ConnectionSettings settings() {
        return settings;
    }

    @Nullable
    Consumer<GroupChannel> operation() {
        return operation;
    }

    /** Whether the router has reserved the command's memory. */
    boolean isReserved() {
        return isReserved;
    }

    /** Returns the place of the reply to which this request contributes; null for a change of tracking. */
    ReplyOrder.@Nullable Slot slot() {
        return slot;
    }

    // ---- the reply

    /** Sets a task that runs once this request is answered. */
    public void afterAnswer(Runnable task) {
        afterAnswer = task;
    }

    /**
     * Passes on a replica's reply. It counts against that replica's window until it is written to the client, or until a
     * receiver gets it.
     */
    void answer(RecordedOutput reply, ClientOutput.@Nullable Source source) {
        if (receiver == null) {
            fill(reply, source);
        } else {
            if (source != null) {
                source.consume(reply);
            }
            receiver.accept(reply);
        }
        if (afterAnswer != null) {
            afterAnswer.run();
        }
    }

    public void answer(RecordedOutput reply) {
        answer(reply, null);
    }

    public void answer(Consumer<Reply> respond) {
        answer(RecordedOutput.EMPTY.writtenBy(client -> respond.accept(client.replies())));
    }

    public void fail(String error) {
        answer(RecordedOutput.error(error));
    }

    @Override
    void clear() {
        super.clear();
        command = null;
        resolved = null;
    }
}
