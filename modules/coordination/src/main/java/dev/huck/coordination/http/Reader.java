package dev.huck.coordination.http;

import dev.huck.coordination.part.Isolation;
import dev.huck.service.http.ServerSentEvent;
import dev.huck.service.http.Stream;
import dev.huck.service.http.StreamSource;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A client that reads the changes of a key, or also of all below it. Only {@link Changes} uses it once it is open, but
 * for the methods of {@link StreamSource}.
 */
final class Reader implements StreamSource {
    private final Changes changes;
    private final String key;
    private final boolean isOfTree;

    private volatile @Nullable Stream stream;
    private volatile boolean isClosed;
    private volatile Runnable leaveIsolation = () -> {};
    /** All that it wants up to this change was written. */
    private long position;

    private boolean isBusy;

    /**
     * Creates a reader.
     *
     * @param isOfTree whether it wants what is below the key too
     * @param position the last change that it knows
     */
    Reader(Changes changes, String key, boolean isOfTree, long position) {
        this.changes = changes;
        this.key = key;
        this.isOfTree = isOfTree;
        this.position = position;
    }

    /** Where to go on if the connection is lost before anything came. */
    @Override
    public void opened(Stream opened) {
        stream = opened;
        opened.write(ServerSentEvent.id(Long.toString(position)));
        leaveIsolation = changes.whenCutOff(() -> sayUnavailable(opened, Isolation.ADVICE));
        changes.add(this);
    }

    @Override
    public void writable() {
        changes.writable(this);
    }

    @Override
    public void closed() {
        isClosed = true;
        leaveIsolation.run();
        changes.remove(this);
    }

    String key() {
        return key;
    }

    boolean isOfTree() {
        return isOfTree;
    }

    boolean isClosed() {
        return isClosed;
    }

    long position() {
        return position;
    }

    void toldUpTo(long id) {
        position = Math.max(position, id);
    }

    /** Whether changes are being read for it. */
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
            toldUpTo(id);
        }
    }

    /** Says up to where it knows everything, unless another node has told it more. */
    void heartbeat(long id, ByteBuffer text) {
        if (position <= id && isWritable()) {
            write(id, text);
        }
    }

    /** Ends it, as changes after that position are no longer kept. */
    void gone(long after) {
        Stream open = stream;
        if (open != null) {
            sayGone(open, after);
        }
    }

    /** Without an id, so that a browser that ignores this is told again, and never skips silently. */
    static void sayGone(Stream stream, long after) {
        stream.write(ServerSentEvent.retry(Duration.ofSeconds(10)));
        stream.write(ServerSentEvent.of(null, "gone", Json.text(Map.of("after", after, "do", WHAT_TO_DO))));
        stream.close();
    }

    /** Ends a stream that can be continued later, or on another node. */
    static void sayUnavailable(Stream stream, String advice) {
        stream.write(ServerSentEvent.of(null, "unavailable", Json.text(Map.of("do", advice))));
        stream.close();
    }

    static final String WHAT_TO_DO = "read the keys again, then stream after the index of that response";
}
