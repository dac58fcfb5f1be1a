package dev.huck.runtime.machine;

import dev.huck.raft.api.Snapshot;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;

/** A checkpoint of a store, whose writing another thread can end before it clears or closes the store. Thread-safe. */
final class CancellableSnapshot implements Snapshot {
    private final Snapshot checkpoint;
    private final Runnable onCancel;
    private volatile boolean isCancelled;
    private boolean isDiscarded;

    /** @param onCancel ends a checkpoint that reads the store without writing to the output */
    CancellableSnapshot(Snapshot checkpoint, Runnable onCancel) {
        this.onCancel = onCancel;
        this.checkpoint = checkpoint;
    }

    @Override
    public synchronized void writeTo(DataOutput out) throws IOException {
        checkNotCancelled();
        checkpoint.writeTo(new DataOutputStream(new OutputStream() {
            @Override
            public void write(int value) throws IOException {
                checkNotCancelled();
                out.write(value);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                checkNotCancelled();
                out.write(bytes, offset, length);
            }
        }));
    }

    private void checkNotCancelled() throws InterruptedIOException {
        if (isCancelled) {
            throw new InterruptedIOException("the state on disk is being replaced or closed");
        }
    }

    /** Makes {@link #writeTo} fail, waits until it has ended, and discards the checkpoint. */
    @Override
    public void discard() {
        isCancelled = true;
        onCancel.run();
        synchronized (this) {
            if (!isDiscarded) {
                isDiscarded = true;
                checkpoint.discard();
            }
        }
    }
}
