package dev.huck.json;

import dev.huck.raft.api.CommitPoint;
import dev.huck.raft.api.ComparableState;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.StateChecksum;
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
import java.util.zip.CRC32C;

/**
 * Saves timers, idempotency keys and migrations in front of a snapshot's data, and in front of the engine's state in a commit point. Nothing is added
 * for a service that has no keys, and has never had a timer or a migration.
 */
final class TimerStorage {
    /** It is long, because a store's snapshot may begin with any bytes. As a length of JSON, it is negative. */
    private static final byte[] MAGIC = "\u00ffhuck timers 1\u00ff\n".getBytes(StandardCharsets.ISO_8859_1);

    /** Announces keys before the timers. Builds that know only timers refuse this value as their length. */
    private static final int KEYS = -2;
    /** Announces migrations before the keys. */
    private static final int MIGRATIONS = -3;

    /** The timers and keys, and what they were saved in front of. */
    record Split<T>(TimerQueue timers, IdempotencyKeys keys, Migrations.Saved migrations, T rest) {
        static <T> Split<T> empty(Transaction transaction, T rest) {
            return new Split<>(
                    new TimerQueue(transaction), new IdempotencyKeys(transaction.trees()), Migrations.Saved.NONE, rest);
        }
    }

    /** The timers, keys and migrations at one log index, which any thread may write or compare. */
    record Captured(
            ServiceInterface service,
            TimerQueue.Captured timers,
            IdempotencyKeys.Captured keys,
            Migrations.Saved migrations)
            implements Snapshot, ComparableState {
        /** Once a timer was added, the queue must be saved, so that no id is issued twice. */
        private boolean isUsed() {
            return timers.lastId() > 0 || !keys.isEmpty() || migrations.version() > 0;
        }

        @Override
        public void writeTo(DataOutput out) throws IOException {
            out.write(MAGIC);
            if (migrations.version() > 0) {
                out.writeInt(MIGRATIONS);
                migrations.writeTo(out);
            }
            if (!keys.isEmpty()) {
                out.writeInt(KEYS);
                keys.writeTo(out);
            }
            timers.writeTo(out);
        }

        @Override
        public void addTo(StateChecksum checksum) throws IOException {
            ServiceTimers.addTo(checksum, timers, service);
            keys.addTo(checksum);
            migrations.addTo(checksum);
        }

        @Override
        public void discard() {
            timers.tree().release();
            keys.tree().release();
        }
    }

    private TimerStorage() {}

    /** Returns a snapshot that also has the timers and keys, and discards them. */
    static Snapshot addTo(Snapshot data, Captured captured) {
        if (!captured.isUsed()) {
            captured.discard();
            return data;
        }
        // The node copies a blocking snapshot into its heap, which may have no room for a copy of the keys.
        return prepend(captured, captured.keys.isEmpty() ? data : inBackground(data));
    }

    static Snapshot inBackground(Snapshot data) {
        return data.isBlocking() && !data.isDisabled() ? copy(data) : data;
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
            header.discard();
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
                header.discard();
                data.discard();
            }

            @Override
            public boolean isBlocking() {
                return data.isBlocking();
            }
        };
    }

    /** Reads the timers of a snapshot, if it has any. */
    static Split<DataInput> split(DataInput snapshot, Transaction transaction) throws IOException {
        InputStream in = snapshot instanceof InputStream stream ? stream : asStream(snapshot);
        for (int matched = 0; matched < MAGIC.length; matched++) {
            int next = in.read();
            if (next != Byte.toUnsignedInt(MAGIC[matched])) {
                PushbackInputStream whole = new PushbackInputStream(in, MAGIC.length);
                if (next >= 0) {
                    whole.unread(next);
                }
                whole.unread(MAGIC, 0, matched);
                return Split.empty(transaction, new DataInputStream(whole));
            }
        }
        return read(snapshot, transaction);
    }

    private static Split<DataInput> read(DataInput in, Transaction transaction) throws IOException {
        int next = in.readInt();
        Migrations.Saved migrations = Migrations.Saved.NONE;
        if (next == MIGRATIONS) {
            migrations = Migrations.Saved.read(in);
            next = in.readInt();
        }
        IdempotencyKeys keys =
                next == KEYS ? IdempotencyKeys.read(in, transaction.trees()) : new IdempotencyKeys(transaction.trees());
        TimerQueue timers = new TimerQueue(transaction);
        timers.read(next == KEYS ? in.readInt() : next, in);
        return new Split<>(timers, keys, migrations, in);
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
        if (!captured.isUsed()) {
            return point;
        }
        byte[] bytes = encode(point, captured);
        ByteBuffer.wrap(bytes).putInt(bytes.length - Integer.BYTES, checksum(bytes));
        return CommitPoint.of(point.index(), bytes);
    }

    /** Leaves room for the checksum. */
    private static byte[] encode(CommitPoint point, Captured captured) throws IOException {
        byte[] nodeState = point.nodeState();
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        captured.writeTo(out);
        out.write(nodeState);
        out.writeInt(0);
        return bytes.toByteArray();
    }

    /** Reads the timers of a stored commit point, if it has any. */
    static Split<CommitPoint> split(CommitPoint stored, Transaction transaction) throws IOException {
        byte[] bytes = stored.nodeState();
        int end = bytes.length - Integer.BYTES;
        if (end < MAGIC.length || !Arrays.equals(bytes, 0, MAGIC.length, MAGIC, 0, MAGIC.length)) {
            return Split.empty(transaction, stored);
        }
        if (ByteBuffer.wrap(bytes).getInt(end) != checksum(bytes)) {
            throw new IOException("its commit point is damaged");
        }
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes, MAGIC.length, end - MAGIC.length));
        Split<DataInput> saved = read(in, transaction);
        return new Split<>(
                saved.timers(), saved.keys(), saved.migrations(), CommitPoint.of(stored.index(), in.readAllBytes()));
    }

    private static int checksum(byte[] bytes) {
        CRC32C checksum = new CRC32C();
        checksum.update(bytes, 0, bytes.length - Integer.BYTES);
        return (int) checksum.getValue();
    }
}
