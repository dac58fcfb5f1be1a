package dev.huck.runtime.group.connection;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.api.redis.RedisSession;
import dev.huck.runtime.connection.ConnectionSettings;
import dev.huck.runtime.connection.GroupChannel;
import dev.huck.runtime.connection.ResolvedCommand;
import dev.huck.runtime.entry.PartTag;
import dev.huck.runtime.reply.RecordedOutput;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A connection to the server of a group on this node. */
public final class LocalGroupConnection implements GroupConnection {
    private final GroupChannel channel;
    private final RecordingConnection output;
    private final Consumer<LocalGroupConnection> onClose;
    private long commands;

    /**
     * @param channel writes to {@code output}
     * @param onClose called when this connection is closed
     */
    public LocalGroupConnection(
            GroupChannel channel, RecordingConnection output, Consumer<LocalGroupConnection> onClose) {
        this.channel = channel;
        this.output = output;
        this.onClose = onClose;
        output.attach(channel);
    }

    /** Whether a command is answered with pushed messages instead of a reply. */
    public static boolean changesSubscriptions(Command command) {
        return switch (command.name()) {
            case "subscribe", "psubscribe", "ssubscribe", "unsubscribe", "punsubscribe", "sunsubscribe", "monitor" ->
                true;
            default -> false;
        };
    }

    private GroupChannel channel(ConnectionSettings settings) {
        output.use(settings);
        return channel.using(settings);
    }

    @Override
    public void submit(Command command, ReadOptions options, ConnectionSettings settings) {
        if (changesSubscriptions(command)) {
            run(each -> each.submit(command, each.lookUp(command), options, settings), settings);
        } else if (PartTag.isTagged(command)) {
            commands++;
            channel(settings).submitPart(command, options);
        } else {
            commands++;
            channel(settings).submit(command, channel.lookUp(command), options, settings);
        }
    }

    /**
     * Like {@link #submit}, for a command whose memory the client's router has reserved.
     *
     * @param resolved null if the router has not resolved the command
     */
    public void submitReserved(
            Command command, @Nullable ResolvedCommand resolved, ReadOptions options, ConnectionSettings settings) {
        if (changesSubscriptions(command)) {
            submit(command, options, settings);
        } else {
            commands++;
            channel(settings)
                    .submitReserved(
                            resolved == null ? channel.resolve(command, channel.lookUp(command)) : resolved, options);
        }
    }

    /** Runs an operation that writes at most one reply. An operation without a reply is answered with an empty one. */
    public void run(Consumer<GroupChannel> operation, ConnectionSettings settings) {
        long number = ++commands;
        operation.accept(channel(settings));
        channel.reply(sink -> output.recorder().endCommand(number));
    }

    @Override
    public void track(RedisSession.@Nullable TrackingOptions options, ConnectionSettings settings) {
        commands++;
        channel(settings)
                .track(
                        options == null
                                ? null
                                : new RedisSession.TrackingOptions(
                                        options.prefixes(),
                                        options.noLoop(),
                                        (sink, keys) -> output.recorder().add(RecordedOutput.invalidation(keys))));
    }

    @Override
    public void flush() {
        channel.flush();
    }

    @Override
    public void consumed(long bytes) {
        if (output.consumed(bytes)) {
            channel.writable();
        }
    }

    @Override
    public void inputEnded() {
        channel.inputEnded();
    }

    @Override
    public CompletionStage<Boolean> unblock(boolean withError) {
        return channel.unblock(withError);
    }

    @Override
    public void close() {
        channel.closed();
        output.end();
        onClose.accept(this);
    }
}
