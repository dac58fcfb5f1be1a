package dev.huck.runtime.group.routing;

import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.spi.ClientConnection;
import dev.huck.raft.api.spi.ReplySink;
import dev.huck.runtime.connection.ClientSession;
import dev.huck.runtime.reply.ReplyResultCollector;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Keeps a listener subscribed to a channel of a group, wherever the group's replicas are. Thread-safe. */
public final class ChannelSubscription {
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Function<ClientConnection, ClientSession> sessions;
    private final GroupLocator locator;
    private final String group;
    private final String channel;
    private final Node.MessageListener listener;

    // Used only by the locator's thread, which stands for the connection's thread.
    private @Nullable Subscriber current;
    private boolean isCancelled;

    /** @param sessions opens a session with all permissions */
    public ChannelSubscription(
            Function<ClientConnection, ClientSession> sessions,
            GroupLocator locator,
            String group,
            String channel,
            Node.MessageListener listener) {
        this.sessions = sessions;
        this.locator = locator;
        this.group = group;
        this.channel = channel;
        this.listener = listener;
    }

    /** Subscribes, and returns an action that ends the subscription. */
    public Runnable start() {
        locator.schedule(0, this::subscribe);
        return () -> locator.schedule(0, () -> {
            isCancelled = true;
            disconnect();
        });
    }

    private void subscribe() {
        if (!isCancelled) {
            Subscriber subscriber = new Subscriber();
            current = subscriber;
            subscriber.session.select(group);
            subscriber.session.submit(Command.of("subscribe", channel));
            subscriber.session.flush();
        }
    }

    private void disconnect() {
        if (current != null) {
            current.session.closed();
            current = null;
        }
    }

    /** One attempt to subscribe. */
    private final class Subscriber implements ClientConnection {
        private final ReplyResultCollector messages = new ReplyResultCollector();
        private final ClientSession session = sessions.apply(this);

        @Override
        public String remote() {
            return "in-process";
        }

        @Override
        public ReplySink replies() {
            return messages;
        }

        @Override
        public void flush() {
            for (Answer message : messages.take()) {
                if (!(message.result() instanceof Result.Array parts)) {
                    close();
                } else if (parts.elements().get(2) instanceof Result.Bulk text) {
                    listener.received(text.bytes());
                } else {
                    listener.missed();
                }
            }
        }

        @Override
        public void setReading(boolean reading) {}

        @Override
        public void close() {
            locator.schedule(RETRY_NANOS, () -> {
                if (equals(current)) {
                    disconnect();
                    subscribe();
                }
            });
        }
    }
}
