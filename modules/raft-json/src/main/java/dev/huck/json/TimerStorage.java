package dev.huck.json;

import dev.huck.raft.api.CommitPoint;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.internal.SnapshotWithTimers;
import java.io.ByteArrayInputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * Saves timers in front of a snapshot's data, and in front of the engine's state in a commit point. Nothing is added
 * for a service that has never had a timer.
 */
final class TimerStorage {
    /** It is long, because a store's snapshot may begin with any bytes. As a length of JSON, it is negative. */
    private static final byte[] MAGIC = "\u00ffhuck timers 1\u00ff\n".getBytes(StandardCharsets.ISO_8859_1);

    /** The timers, and what they were saved in front of. */
    record Split<T>(TimerQueue timers, T rest) {}

    private TimerStorage() {}

    /** Returns a snapshot that also has the timers as they are now. */
    static Snapshot addTo(Snapshot data, TimerQueue timers) {
        if (!timers.isUsed() || data.isDisabled()) {
            return data;
        }
        byte[] encoded = timers.encode();
        return new SnapshotWithTimers() {
            @Override
            public void writeTo(DataOutput out) throws IOException {
                out.write(MAGIC);
                out.write(encoded);
                data.writeTo(out);
            }

            @Override
            public void discard() {
                data.discard();
            }

            @Override
            public boolean isBlocking() {
                return data.isBlocking();
            }
        };
    }

    /** Reads the timers of a snapshot, if it has any. */
    static Split<DataInput> split(DataInput snapshot) throws IOException {
        InputStream in = snapshot instanceof InputStream stream ? stream : asStream(snapshot);
        for (int matched = 0; matched < MAGIC.length; matched++) {
            int next = in.read();
            if (next != Byte.toUnsignedInt(MAGIC[matched])) {
                PushbackInputStream whole = new PushbackInputStream(in, MAGIC.length);
                if (next >= 0) {
                    whole.unread(next);
                }
                whole.unread(MAGIC, 0, matched);
                return new Split<>(new TimerQueue(), new DataInputStream(whole));
            }
        }
        return new Split<>(TimerQueue.read(snapshot), snapshot);
    }

    @SuppressWarnings("InputStreamSlowMultibyteRead") // DataInput has no read that stops at the end of the input
    private static InputStream asStream(DataInput in) {
        return new InputStream() {
            @Override
            public int read() throws IOException {
                try {
                    return in.readUnsignedByte();
                } catch (EOFException e) {
                    return -1;
                }
            }
        };
    }

    /**
     * Returns a commit point that also has the timers. It ends with a checksum, as the engine's state does, so an older
     * engine reports a newer format instead of damage.
     */
    static CommitPoint addTo(CommitPoint point, TimerQueue timers) {
        if (!timers.isUsed()) {
            return point;
        }
        byte[] encoded = timers.encode();
        byte[] nodeState = point.nodeState();
        ByteBuffer out = ByteBuffer.allocate(MAGIC.length + encoded.length + nodeState.length + Integer.BYTES);
        out.put(MAGIC).put(encoded).put(nodeState).putInt(checksum(out.array()));
        return CommitPoint.of(point.index(), out.array());
    }

    /** Reads the timers of a stored commit point, if it has any. */
    static Split<CommitPoint> split(CommitPoint stored) throws IOException {
        byte[] bytes = stored.nodeState();
        int end = bytes.length - Integer.BYTES;
        if (end < MAGIC.length || !Arrays.equals(bytes, 0, MAGIC.length, MAGIC, 0, MAGIC.length)) {
            return new Split<>(new TimerQueue(), stored);
        }
        if (ByteBuffer.wrap(bytes).getInt(end) != checksum(bytes)) {
            throw new IOException("its commit point is damaged");
        }
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes, MAGIC.length, end - MAGIC.length));
        return new Split<>(TimerQueue.read(in), CommitPoint.of(stored.index(), in.readAllBytes()));
    }

    private static int checksum(byte[] bytes) {
        CRC32C checksum = new CRC32C();
        checksum.update(bytes, 0, bytes.length - Integer.BYTES);
        return (int) checksum.getValue();
    }
}
