package dev.huck.runtime.pubsub;

import dev.huck.raft.api.redis.RedisSession;
import dev.huck.runtime.queue.QueuedClientCommand;
import dev.huck.runtime.queue.ReplyQueue;
import dev.huck.runtime.user.Latin1Strings;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A connection with tracking on, and the invalidations that it has not been sent yet. State machine thread only. */
final class TrackingClient {
    /** If more keys than this wait for one buffered reply, the client's whole cache is invalidated after the reply. */
    private static final int MAX_REPEATED_KEYS = 64;

    /** The keys for which the {@link TrackingTable} lists this client. */
    final Set<String> trackedKeys = new HashSet<>();

    final Predicate<byte[]> mayRead;
    RedisSession.TrackingOptions options;

    /** The last operation that ran before its reply could be written. */
    @Nullable
    QueuedClientCommand lastBuffered;

    private final ReplyQueue replies;
    private final ClientSubscriptions.MessageSender sender;

    /** The keys of each unsent message, by the matching prefix or, for a key that was read, by the key itself. */
    private Map<String, Set<String>> unsent = new LinkedHashMap<>();

    private boolean isAllInvalid;

    TrackingClient(
            ReplyQueue replies,
            ClientSubscriptions.MessageSender sender,
            RedisSession.TrackingOptions options,
            Predicate<byte[]> mayRead) {
        this.replies = replies;
        this.sender = sender;
        this.options = options;
        this.mayRead = mayRead;
    }

    /** Adds a key to the unsent message of a group, and returns whether the key takes additional memory. */
    boolean invalidate(String group, String key) {
        return !isAllInvalid
                && unsent.computeIfAbsent(group, none -> new LinkedHashSet<>()).add(key);
    }

    /** Replaces the unsent messages with one that invalidates all keys. */
    void invalidateAll() {
        isAllInvalid = true;
        unsent.clear();
    }

    /** Sends the unsent messages. No reply may be half written. */
    void sendInvalidations() {
        if (isAllInvalid) {
            isAllInvalid = false;
            sendAndRepeat(null);
        }
        Map<String, Set<String>> messages = unsent;
        unsent = new LinkedHashMap<>();
        messages.values().forEach(this::sendAndRepeat);
    }

    /**
     * Sends a message at once, because a buffered reply may wait for long. That reply may hold an old value, so the
     * message is repeated after the reply.
     */
    private void sendAndRepeat(@Nullable Set<String> keys) {
        send(keys);
        QueuedClientCommand buffered = lastBuffered;
        if (buffered != null && buffered.state() != QueuedClientCommand.OperationState.GONE) {
            invalidateAfterReply(buffered, keys);
        }
    }

    /** Invalidates keys, or all keys for null, directly after an operation's reply. */
    void invalidateAfterReply(QueuedClientCommand operation, @Nullable Set<String> keys) {
        InvalidationAfterReply message = operation.afterReply() instanceof InvalidationAfterReply earlier
                ? earlier
                : new InvalidationAfterReply();
        message.add(keys);
        operation.setAfterReply(message);
    }

    private void send(@Nullable Set<String> keys) {
        List<byte[]> names =
                keys == null ? null : keys.stream().map(Latin1Strings::bytes).toList();
        sender.push(replies, sink -> options.writer().write(sink, names));
    }

    private final class InvalidationAfterReply implements Runnable {
        /** Null stands for all keys. */
        private @Nullable Set<String> keys = new LinkedHashSet<>();

        void add(@Nullable Set<String> more) {
            if (keys == null || more == null || keys.size() + more.size() > MAX_REPEATED_KEYS) {
                keys = null;
            } else {
                keys.addAll(more);
            }
        }

        @Override
        public void run() {
            send(keys);
        }
    }
}
