package dev.huck.coordination.watch;

import java.nio.ByteBuffer;

/** A client that receives the changes of a key or a subtree. Only {@link TreeChangeBroadcaster} calls it, on its scheduler's thread. */
public abstract class TreeChangeSubscriber {
    /** Encodes events for a protocol. Subscribers with equal encoders share the bytes of each event. */
    public interface Encoder {
        /** @param last the last change of the same command that the subscriber receives */
        ByteBuffer encode(ReplyFields event, long last);
    }

    private final String key;
    private final boolean isSubtree;
    private final Encoder encoder;

    /** All matching changes up to this number have been written. */
    private long position;

    private boolean isBusy;

    /**
     * @param isSubtree whether the subscriber also receives changes below the key
     * @param position the number of the last change that the client has seen
     */
    protected TreeChangeSubscriber(String key, boolean isSubtree, long position, Encoder encoder) {
        this.key = key;
        this.isSubtree = isSubtree;
        this.position = position;
        this.encoder = encoder;
    }

    protected abstract boolean isClosed();

    protected abstract boolean isWritable();

    /** Sends an event, whose buffer other subscribers send too. */
    protected abstract void write(ByteBuffer event);

    /** Called after each successful read for this subscriber alone, before its events are written. */
    protected void onRead() {}

    /**
     * Called every five seconds while the subscriber is up to date and writable.
     *
     * @param count the number of the call
     */
    protected abstract void heartbeat(int count);

    /** Closes the connection, because the changes after the given position have left the history. */
    protected abstract void closeAsGone(long after);

    protected final long position() {
        return position;
    }

    final String key() {
        return key;
    }

    final boolean isSubtree() {
        return isSubtree;
    }

    final Encoder encoder() {
        return encoder;
    }

    final void advanceTo(long id) {
        position = Math.max(position, id);
    }

    /** Whether a read of changes for this subscriber is in flight. */
    final boolean isBusy() {
        return isBusy;
    }

    final void setBusy(boolean busy) {
        isBusy = busy;
    }
}
