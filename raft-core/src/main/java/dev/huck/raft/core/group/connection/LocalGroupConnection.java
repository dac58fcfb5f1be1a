package dev.huck.raft.core.group.connection;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.api.spi.TrackingOptions;
import dev.huck.raft.core.engine.reply.RecordedOutput;
import dev.huck.raft.core.server.connection.ClientHandler;
import dev.huck.raft.core.server.connection.ConnectionSettings;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A connection to the server of a group on this node. */
public final class LocalGroupConnection implements GroupConnection {
    private final ClientHandler handler;
    private final RecordingConnection output;
    private final Consumer<LocalGroupConnection> onClose;
    private long commands;

    /**
     * @param handler writes to {@code output}
     * @param onClose called when this connection is closed
     */
    public LocalGroupConnection(
            ClientHandler handler, RecordingConnection output, Consumer<LocalGroupConnection> onClose) {
        this.handler = handler;
        this.output = output;
        this.onClose = onClose;
        output.attach(handler);
    }

    /** Whether a command is answered with pushed messages instead of a reply. */
    public static boolean changesSubscriptions(Command command) {
        return switch (command.name()) {
            case "subscribe", "psubscribe", "ssubscribe", "unsubscribe", "punsubscribe", "sunsubscribe", "monitor" ->
                true;
            default -> false;
        };
    }

    /** Returns the handler, prepared for the given settings. */
    public ClientHandler handler(ConnectionSettings settings) {
        if (output.update(settings)) {
            handler.restore(settings);
        }
        return handler;
    }

    @Override
    public void submit(Command command, ReadOptions options, ConnectionSettings settings) {
        if (changesSubscriptions(command)) {
            run(each -> each.submit(command, options), settings);
        } else {
            commands++;
            handler(settings).submit(command, options);
        }
    }

    /** Runs an operation that writes at most one reply. An operation without a reply is answered with an empty one. */
    public void run(Consumer<ClientHandler> operation, ConnectionSettings settings) {
        long number = ++commands;
        operation.accept(handler(settings));
        handler.reply(sink -> output.recorder().endCommand(number));
    }

    @Override
    public void track(@Nullable TrackingOptions options, ConnectionSettings settings) {
        commands++;
        handler(settings)
                .track(
                        options == null
                                ? null
                                : new TrackingOptions(
                                        options.prefixes(), options.noLoop(), (sink, keys) -> output.recorder()
                                                .add(RecordedOutput.invalidation(keys))));
    }

    @Override
    public void flush() {
        handler.flush();
    }

    @Override
    public void consumed(long bytes) {
        if (output.consumed(bytes)) {
            handler.writable();
        }
    }

    @Override
    public void inputEnded() {
        handler.inputEnded();
    }

    @Override
    public CompletionStage<Boolean> unblock(boolean withError) {
        return handler.unblockSelf(withError);
    }

    @Override
    public void close() {
        handler.closed();
        onClose.accept(this);
    }
}
