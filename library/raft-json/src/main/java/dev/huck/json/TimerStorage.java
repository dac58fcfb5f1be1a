package dev.huck.json;

import dev.huck.raft.api.CommitPoint;
import dev.huck.raft.api.Snapshot;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Saves timers and idempotency keys in front of a snapshot's data, and in front of the engine's state in a commit point. Nothing is added
 * for a service that has no keys, and has never had a timer.
 */
final class TimerStorage {
    /** It is long, because a store's snapshot may begin with any bytes. As a length of JSON, it is negative. */
    private static final byte[] MAGIC = "\u00ffhuck timers 1\u00ff\n".getBytes(StandardCharsets.ISO_8859_1);

    /** Announces keys before the timers. Builds that know only timers refuse this value as their length. */
    private static final int KEYS = -2;

    /** The timers and keys, and what they were saved in front of. */
    record Split<T>(TimerQueue timers, List<IdempotencyKeys.Outcome> keys, T rest) {}

    /** The timers and keys at one log index. Immutable. */
    static final class Captured {
        static final Captured EMPTY = new Captured(new TimerQueue(), List.of());

        private final byte[] timers;
        private final List<IdempotencyKeys.Outcome> keys;
        private final boolean isUsed;

        Captured(TimerQueue timers, List<IdempotencyKeys.Outcome> keys) {
            this.timers = timers.encode();
            this.keys = keys;
            isUsed = timers.isUsed() || !keys.isEmpty();
        }

        TimerQueue timers() throws IOException {
            DataInput in = new DataInputStream(new ByteArrayInputStream(timers));
            return TimerQueue.read(in.readInt(), in);
        }

        List<IdempotencyKeys.Outcome> keys() {
            return keys;
        }

        private void writeTo(DataOutput out) throws IOException {
            out.write(MAGIC);
            if (!keys.isEmpty()) {
                out.writeInt(KEYS);
                IdempotencyKeys.write(keys, out);
            }
            out.write(timers);
        }
    }

    private TimerStorage() {}

    /** Returns a snapshot that also has the timers and keys. */
    static Snapshot addTo(Snapshot data, Captured captured) {
        if (!captured.isUsed) {
            return data;
        }
        // The node copies a blocking snapshot into its heap, which may have no room for a copy of the keys.
        boolean needsCopy = !captured.keys.isEmpty() && data.isBlocking() && !data.isDisabled();
        return prepend(captured::writeTo, needsCopy ? copy(data) : data);
    }

    /** Returns a copy that another thread can write, or a blocking snapshot that reports why there is none. */
    private static Snapshot copy(Snapshot blocking) {
        try {
            ByteArrayOutputStream buffer = new ByteArrayOutputStream();
            blocking.writeTo(new DataOutputStream(buffer));
            byte[] bytes = buffer.toByteArray();
            return out -> out.write(bytes);
        } catch (IOException e) {
            return Snapshot.blocking(out -> {
                throw e;
            });
        } finally {
            blocking.discard();
        }
    }

    /** Returns a snapshot that writes a header before the data. */
    static Snapshot prepend(Snapshot header, Snapshot data) {
        if (data.isDisabled()) {
            return data;
        }
        return new Snapshot() {
            @Override
            public void writeTo(DataOutput out) throws IOException {
                header.writeTo(out);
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
                return new Split<>(new TimerQueue(), List.of(), new DataInputStream(whole));
            }
        }
        return read(snapshot);
    }

    private static Split<DataInput> read(DataInput in) throws IOException {
        int first = in.readInt();
        List<IdempotencyKeys.Outcome> keys = first == KEYS ? IdempotencyKeys.read(in) : List.of();
        return new Split<>(TimerQueue.read(first == KEYS ? in.readInt() : first, in), keys, in);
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
    static CommitPoint addTo(CommitPoint point, Captured captured) throws IOException {
        if (!captured.isUsed) {
            return point;
        }
        byte[] bytes = encode(point, captured);
        ByteBuffer.wrap(bytes).putInt(bytes.length - Integer.BYTES, checksum(bytes));
        return CommitPoint.of(point.index(), bytes);
    }

    /** Leaves room for the checksum. */
    private static byte[] encode(CommitPoint point, Captured captured) throws IOException {
        byte[] nodeState = point.nodeState();
        ByteArrayOutputStream bytes =
                new ByteArrayOutputStream(MAGIC.length + captured.timers.length + nodeState.length + Integer.BYTES);
        DataOutputStream out = new DataOutputStream(bytes);
        captured.writeTo(out);
        out.write(nodeState);
        out.writeInt(0);
        return bytes.toByteArray();
    }

    /** Reads the timers of a stored commit point, if it has any. */
    static Split<CommitPoint> split(CommitPoint stored) throws IOException {
        byte[] bytes = stored.nodeState();
        int end = bytes.length - Integer.BYTES;
        if (end < MAGIC.length || !Arrays.equals(bytes, 0, MAGIC.length, MAGIC, 0, MAGIC.length)) {
            return new Split<>(new TimerQueue(), List.of(), stored);
        }
        if (ByteBuffer.wrap(bytes).getInt(end) != checksum(bytes)) {
            throw new IOException("its commit point is damaged");
        }
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes, MAGIC.length, end - MAGIC.length));
        Split<DataInput> saved = read(in);
        return new Split<>(saved.timers(), saved.keys(), CommitPoint.of(stored.index(), in.readAllBytes()));
    }

    private static int checksum(byte[] bytes) {
        CRC32C checksum = new CRC32C();
        checksum.update(bytes, 0, bytes.length - Integer.BYTES);
        return (int) checksum.getValue();
    }
}
