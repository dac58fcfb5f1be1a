package dev.huck.coordination.http;

import dev.huck.coordination.part.Isolation;
import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.MessageListener;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.ReadOptions;
import dev.huck.service.http.ServerSentEvent;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends the changes of the tree to the HTTP clients that have subscribed to them on this node.
 *
 * <p>The state machine keeps the recent changes, so a subscriber needs no queue, only a position in that history.
 * Subscribers that are up to date share one position, and each change is read and encoded once for all of them. A
 * subscriber that pauses or starts further back continues from its own position, until it has caught up or the changes
 * that it needs have left the history.
 *
 * <p><b>Threading.</b> Subscribers are accessed only on the scheduler's thread. Neither the state machine nor the
 * connections wait for that thread.
 */
final class Changes implements MessageListener {
    private static final String CHANNEL = "coordination:changes";
    /** A change number higher than any real one, so that {@code CHANGES} returns no events, only the newest number. */
    private static final long NONE = 1L << 62;

    private static final int MOST = 1_000;
    /** The interval between heartbeats. Proxies often close connections that have been idle for a minute. */
    private static final int HEARTBEAT = 15;

    private final Node node;
    private final Pulse pulse;
    private final Isolation isolation = new Isolation();
    private final AtomicBoolean isWoken = new AtomicBoolean();

    /** The number of the newest change that the state machine has announced on this node. */
    private volatile long announced;

    /** The up-to-date subscribers of single keys, by key. */
    private final Map<String, Set<Reader>> ofKeys = new HashMap<>();

    /** The up-to-date subscribers of subtrees, by the root path of the subtree. */
    private final Map<String, Set<Reader>> ofTrees = new HashMap<>();

    private final Set<Reader> current = new LinkedHashSet<>();
    private final Set<Reader> behind = new LinkedHashSet<>();

    /** All changes up to this number have been sent to the subscribers in {@link #current}. */
    private long position;

    private boolean isReading;
    private int seconds;

    Changes(Node node, Pulse pulse) {
        this.node = node;
        this.pulse = pulse;
        node.listen(CHANNEL, this);
        pulse.every(1, this::tick);
    }

    @Override
    public void received(byte[] message) {
        announced = Long.parseLong(new String(message, StandardCharsets.US_ASCII));
        wake();
    }

    @Override
    public void missed() {
        announced = 0;
        wake();
    }

    private void wake() {
        if (!isWoken.getAndSet(true)) {
            pulse.run(() -> {
                isWoken.set(false);
                read();
            });
        }
    }

    /**
     * Builds the command that asks for the number of the newest change that this node has applied.
     *
     * @return a command that fails for users who may not read the key
     */
    static Command newest(String key, boolean isOfTree) {
        return after(NONE, 1, key, isOfTree);
    }

    private static Command after(long from, int most, String key, boolean isOfTree) {
        return isOfTree
                ? Command.of("changes", from, "count", most, "path", key, "subtree")
                : Command.of("changes", from, "count", most, "path", key);
    }

    /**
     * Looks up the position of a reconnecting subscriber with a linearizable read, because another node may have sent
     * it changes that this node has not applied yet.
     */
    CompletionStage<@Nullable Window> find(long from) {
        return ask(ReadOptions.at(Consistency.HIGH), after(from, 1, "/", true));
    }

    private CompletionStage<@Nullable Window> ask(ReadOptions options, Command command) {
        return pulse.client().send(options, command).thenApply(result -> Window.of(Answer.of(result)));
    }

    private void read(Command command, Consumer<@Nullable Window> then) {
        ask(ReadOptions.at(Consistency.LOW), command)
                .whenComplete((window, error) -> pulse.run(() -> then.accept(error == null ? window : null)));
    }

    /** Registers a callback that ends a stream when this node has no leader; see {@link Isolation#add}. */
    Runnable whenCutOff(Runnable end) {
        return isolation.add(node, end);
    }

    void add(Reader reader) {
        pulse.run(() -> {
            if (!reader.isClosed()) {
                behind.add(reader);
                catchUp(reader);
            }
        });
    }

    void remove(Reader reader) {
        pulse.run(() -> {
            behind.remove(reader);
            leave(reader);
        });
    }

    /** Continues sending to a subscriber whose connection has become writable again. */
    void writable(Reader reader) {
        pulse.run(() -> catchUp(reader));
    }

    /** Adds a subscriber that has received all changes up to {@code newest} to the up-to-date subscribers. */
    private void join(Reader reader, long newest) {
        reader.toldUpTo(newest);
        if (current.isEmpty() && !isReading) {
            position = newest;
        }
        if (newest < position) {
            catchUp(reader); // the up-to-date subscribers have received more changes meanwhile
            return;
        }
        behind.remove(reader);
        current.add(reader);
        (reader.isOfTree() ? ofTrees : ofKeys)
                .computeIfAbsent(reader.key(), key -> new LinkedHashSet<>())
                .add(reader);
        if (position < announced) {
            read();
        }
    }

    private void leave(Reader reader) {
        if (current.remove(reader)) {
            Map<String, Set<Reader>> all = reader.isOfTree() ? ofTrees : ofKeys;
            Set<Reader> sameKey = all.getOrDefault(reader.key(), Set.of());
            sameKey.remove(reader);
            if (sameKey.isEmpty()) {
                all.remove(reader.key());
            }
        }
    }

    /** Reads new changes and sends them to the up-to-date subscribers. */
    private void read() {
        if (isReading || current.isEmpty()) {
            return;
        }
        isReading = true;
        read(after(position, MOST, "/", true), window -> {
            isReading = false;
            if (window == null) {
                return; // the next tick retries the read
            }
            if (window.isGone()) {
                // This node has installed a snapshot whose change history starts after the shared position.
                List.copyOf(current).forEach(reader -> {
                    leave(reader);
                    reader.gone(position);
                });
                return;
            }
            LastChanges lasts = new LastChanges(window);
            window.events().forEach(event -> tell(event, lasts));
            if (position < Math.max(window.newest(), announced)) {
                read();
            }
        });
    }

    private void tell(Fields event, LastChanges lasts) {
        long id = event.number("id");
        if (id <= position) {
            return;
        }
        String key = event.text("key");
        Map<Long, ByteBuffer> texts = new HashMap<>();
        tell(event, ofKeys.get(key), lasts.of(event, key, false), texts);
        for (String path = key; ; path = parent(path)) {
            tell(event, ofTrees.get(path), lasts.of(event, path, true), texts);
            if (path.equals("/")) {
                break;
            }
        }
        position = id;
    }

    /**
     * @param texts the cached encodings of the event, by the last change of the same command that a subscriber receives
     */
    private void tell(Fields event, @Nullable Set<Reader> readers, long last, Map<Long, ByteBuffer> texts) {
        if (readers == null) {
            return;
        }
        long id = event.number("id");
        for (Reader reader : List.copyOf(readers)) {
            if (reader.position() >= id) {
                continue; // another node has already sent this change to the subscriber
            }
            if (reader.isWritable() && last != LastChanges.UNKNOWN) {
                reader.write(id, texts.computeIfAbsent(last, each -> encoded(event, each)));
            } else {
                leave(reader);
                reader.toldUpTo(id - 1);
                behind.add(reader);
                catchUp(reader);
            }
        }
    }

    static String parent(String path) {
        return path.substring(0, Math.max(1, path.lastIndexOf('/')));
    }

    private static ByteBuffer encoded(Fields event, long last) {
        // A conditional write may create a key, but Tansu reports it as a "set" event.
        boolean isCas = event.has("conditional") && event.has("value");
        return ServerSentEvent.of(
                Long.toString(event.number("id")),
                isCas ? "set" : event.text("event"),
                Json.text(Documents.ofEvent(event, last)));
    }

    /** Reads and sends changes for a lagging subscriber, for as long as its connection is writable. */
    private void catchUp(Reader reader) {
        if (!behind.contains(reader) || reader.isBusy() || !reader.isWritable()) {
            return;
        }
        reader.setBusy(true);
        read(after(reader.position(), MOST, reader.key(), reader.isOfTree()), window -> {
            reader.setBusy(false);
            if (window == null || !behind.contains(reader)) {
                return;
            }
            if (window.isGone()) {
                behind.remove(reader);
                reader.gone(reader.position());
                return;
            }
            for (Fields event : window.events()) {
                if (!reader.isWritable()) {
                    return; // continues when the connection is writable again
                }
                reader.write(event.number("id"), encoded(event, event.number("last")));
            }
            reader.toldUpTo(window.until());
            if (reader.position() >= window.newest()) {
                join(reader, window.newest());
            } else {
                catchUp(reader);
            }
        });
    }

    /** Retries failed reads, and sends heartbeats so that clients and proxies keep their connections open. */
    private void tick() {
        List.copyOf(behind).forEach(this::catchUp);
        read();
        if (++seconds % HEARTBEAT == 0 && !current.isEmpty()) {
            ByteBuffer text = ServerSentEvent.id(Long.toString(position));
            current.forEach(reader -> reader.heartbeat(position, text));
        }
    }
}
