package dev.huck.coordination.http;

import dev.huck.coordination.feature.LeaderLossMonitor;
import dev.huck.coordination.watch.ReplyFields;
import dev.huck.coordination.watch.TreeChangeBroadcaster;
import dev.huck.coordination.watch.TreeChangeSubscriber;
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
final class ChangeStream extends TreeChangeSubscriber implements StreamSource {
    private static final Encoder ENCODER = ChangeStream::encoded;

    private final TreeChangeBroadcaster changes;

    private volatile @Nullable Stream stream;
    private volatile boolean isClosed;
    private volatile Runnable cancelLeaderLossCallback = () -> {};
    /**
     * Creates a subscriber that starts after a given change.
     *
     * @param isSubtree whether the subscriber also receives changes below the key
     * @param position the number of the last change that the client has seen
     */
    ChangeStream(TreeChangeBroadcaster changes, String key, boolean isSubtree, long position) {
        super(key, isSubtree, position, ENCODER);
        this.changes = changes;
    }

    /**
     * First sends the start position as an event id, so that the client can resume if the connection is lost before the
     * first event.
     */
    @Override
    public void opened(Stream opened) {
        stream = opened;
        opened.write(ServerSentEvent.id(Long.toString(position())));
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

    private static ByteBuffer encoded(ReplyFields event, long last) {
        // A conditional write may create a key, but Tansu reports it as a "set" event.
        boolean isCas = event.has("conditional") && event.has("value");
        return ServerSentEvent.of(
                Long.toString(event.number("id")),
                isCas ? "set" : event.text("event"),
                JsonCodec.text(TansuJsonDocuments.ofEvent(event, last)));
    }

    @Override
    protected boolean isClosed() {
        return isClosed;
    }

    @Override
    protected boolean isWritable() {
        Stream open = stream;
        return open != null && open.isWritable();
    }

    @Override
    protected void write(ByteBuffer event) {
        Stream open = stream;
        if (open != null) {
            open.write(event);
        }
    }

    /** Proxies often close connections that have been idle for a minute. */
    @Override
    protected void heartbeat(int count) {
        if (count % 3 == 0) {
            write(ServerSentEvent.id(Long.toString(position())));
        }
    }

    @Override
    protected void closeAsGone(long after) {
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
