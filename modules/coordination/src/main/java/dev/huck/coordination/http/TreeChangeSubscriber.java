package dev.huck.coordination.http;

import dev.huck.coordination.feature.LeaderLossMonitor;
import dev.huck.service.http.ServerSentEvent;
import dev.huck.service.http.Stream;
import dev.huck.service.http.StreamSource;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP client that receives the changes of a key or a subtree. Once its stream is open, only {@link TreeChangeBroadcaster} calls
 * it, apart from the methods of {@link StreamSource}.
 */
final class TreeChangeSubscriber implements StreamSource {
    private final TreeChangeBroadcaster changes;
    private final String key;
    private final boolean isSubtree;

    private volatile @Nullable Stream stream;
    private volatile boolean isClosed;
    private volatile Runnable cancelLeaderLossCallback = () -> {};
    /** All matching changes up to this number have been written to the stream. */
    private long position;

    private boolean isBusy;

    /**
     * Creates a subscriber that starts after a given change.
     *
     * @param isSubtree whether the subscriber also receives changes below the key
     * @param position the number of the last change that the client has seen
     */
    TreeChangeSubscriber(TreeChangeBroadcaster changes, String key, boolean isSubtree, long position) {
        this.changes = changes;
        this.key = key;
        this.isSubtree = isSubtree;
        this.position = position;
    }

    /**
     * First sends the start position as an event id, so that the client can resume if the connection is lost before the
     * first event.
     */
    @Override
    public void opened(Stream opened) {
        stream = opened;
        opened.write(ServerSentEvent.id(Long.toString(position)));
        cancelLeaderLossCallback = changes.onLeaderLoss(() -> sendUnavailable(opened, LeaderLossMonitor.ADVICE));
        changes.add(this);
    }

    @Override
    public void writable() {
        changes.writable(this);
    }

    @Override
    public void closed() {
        isClosed = true;
        cancelLeaderLossCallback.run();
        changes.remove(this);
    }

    String key() {
        return key;
    }

    boolean isSubtree() {
        return isSubtree;
    }

    boolean isClosed() {
        return isClosed;
    }

    long position() {
        return position;
    }

    void advanceTo(long id) {
        position = Math.max(position, id);
    }

    /** Whether a read of changes for this subscriber is in flight. */
    boolean isBusy() {
        return isBusy;
    }

    void setBusy(boolean busy) {
        isBusy = busy;
    }

    boolean isWritable() {
        Stream open = stream;
        return open != null && open.isWritable();
    }

    void write(long id, ByteBuffer event) {
        Stream open = stream;
        if (open != null) {
            open.write(event);
            advanceTo(id);
        }
    }

    /** Sends the current position as a heartbeat, unless another node has already sent the client later changes. */
    void heartbeat(long id, ByteBuffer text) {
        if (position <= id && isWritable()) {
            write(id, text);
        }
    }

    /** Closes the stream because the changes after the given position have left the history. */
    void closeAsGone(long after) {
        Stream open = stream;
        if (open != null) {
            sendGone(open, after);
        }
    }

    /**
     * Sends the event {@code gone} and closes the stream. The event has no id, so a browser that ignores it and
     * reconnects gets it again, and never skips changes silently.
     */
    static void sendGone(Stream stream, long after) {
        stream.write(ServerSentEvent.retry(Duration.ofSeconds(10)));
        stream.write(ServerSentEvent.of(null, "gone", JsonCodec.text(Map.of("after", after, "do", RESYNC_ADVICE))));
        stream.close();
    }

    /** Sends the event {@code unavailable} and closes the stream. The client can resume later or on another node. */
    static void sendUnavailable(Stream stream, String advice) {
        stream.write(ServerSentEvent.of(null, "unavailable", JsonCodec.text(Map.of("do", advice))));
        stream.close();
    }

    static final String RESYNC_ADVICE = "read the keys again, then stream after the index of that response";
}
