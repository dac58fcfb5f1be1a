package dev.huck.json;

import dev.huck.btree.CapturedTree;
import dev.huck.btree.ReadableTree;
import dev.huck.btree.TreeFactory;
import dev.huck.btree.UndoLog;
import dev.huck.btree.WritableTree;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.StateChecksum;
import dev.huck.raft.api.TimeCorrection;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Iterator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The replicated outcomes of the calls that had an idempotency key. Keys are hashed, so their length costs no memory. */
final class IdempotencyKeys {
    // A service with tables has no limits but its memory. These constants decide the outcome of logged writes, so
    // changing them would change a replay.
    static final int MAX_KEYS = 1_000_000;
    static final int MAX_REPLY_BYTES = 128 << 20;
    /** Each commit of a state on disk copies all keys several times, which the node's check of its heap can't foresee. */
    static final int MAX_COMMIT_POINT_BYTES = 8 << 20;

    private static final int SAVED_BYTES_PER_KEY = 4 * Long.BYTES + Integer.BYTES;
    static final Duration DEFAULT_RETENTION = Duration.ofHours(24);
    static final Duration MAX_RETENTION = Duration.ofDays(3650);
    // The first bytes of the tree's keys.
    private static final byte BY_KEY = 0;
    private static final byte BY_EXPIRY = 1;

    /** Takes the place of the number of keys in a commit of tables on disk. */
    private static final int STORED = -1;

    private static final int ESTIMATED_BYTES_PER_KEY = 100;
    private static final int MAX_REMOVALS_PER_STEP = 10_000;
    /** Expired keys wait this long for a tick, so that one log entry removes many of them. */
    private static final long TICK_DELAY_NANOS = Duration.ofMinutes(1).toNanos();

    /** The first 128 bits of a key's SHA-256. */
    record Key(long high, long low) {
        byte[] toBytes() {
            return new ByteWriter()
                    .writeByte(BY_KEY)
                    .writeFixedLong(high)
                    .writeFixedLong(low)
                    .toByteArray();
        }

        static Key of(String key) {
            try {
                ByteBuffer hash = ByteBuffer.wrap(
                        MessageDigest.getInstance("SHA-256").digest(key.getBytes(StandardCharsets.ISO_8859_1)));
                return new Key(hash.getLong(), hash.getLong());
            } catch (NoSuchAlgorithmException e) {
                throw new AssertionError("every JDK has SHA-256", e);
            }
        }
    }

    /**
     * The outcome of a key's first call.
     *
     * @param call the hash of the method, the arguments and the user
     * @param expiry in replicated time
     * @param reply see {@link StoredReply}
     */
    record Outcome(Key key, long call, long expiry, byte[] reply) {
        /** Leaves the reply out, because nodes have compared it already, and a replay may reword an error. */
        long checksum() {
            return Hashes.of(Hashes.of(key.high(), call), expiry);
        }
    }

    /** The outcomes at one log index, which any thread may read until they are released. */
    record Captured(CapturedTree tree, long checksum, long replyBytes) {
        boolean isEmpty() {
            return tree.size() == 0;
        }

        void addTo(StateChecksum parts) {
            if (!isEmpty()) {
                parts.part("idempotency keys").add(checksum);
            }
        }

        void writeTo(DataOutput out) throws IOException {
            if (tree.isReference()) {
                out.writeInt(STORED);
                out.writeLong(checksum);
                out.writeLong(replyBytes);
                tree.writeReference(out);
                return;
            }
            out.writeInt((int) (tree.size() / 2));
            for (Iterator<Outcome> each = outcomesIn(tree).iterator(); each.hasNext(); ) {
                Outcome outcome = each.next();
                out.writeLong(outcome.key().high());
                out.writeLong(outcome.key().low());
                out.writeLong(outcome.call());
                out.writeLong(outcome.expiry());
                out.writeInt(outcome.reply().length);
                out.write(outcome.reply());
            }
        }
    }

    /** Has each outcome by its key, and each key behind its expiry. */
    private final WritableTree tree;

    private final TreeFactory trees;
    private long replyBytes;
    private long checksum;

    /** No key expires before this time, so most calls need not search the tree for one. */
    private long firstExpiry = Long.MIN_VALUE;

    IdempotencyKeys(TreeFactory trees) {
        this.trees = trees;
        tree = trees.create(new UndoLog());
    }

    /** Frees the space of keys that are given up. */
    void discard() {
        tree.clear();
    }

    int size() {
        return (int) (tree.size() / 2);
    }

    long replyBytes() {
        return replyBytes;
    }

    /** Returns the outcome that a key has at a time; null if the key is free. */
    @Nullable
    Outcome find(Key key, long now) {
        removeExpired(now);
        Outcome outcome = get(key);
        if (outcome != null && outcome.expiry() <= now) {
            remove(outcome);
            return null;
        }
        return outcome;
    }

    /** Refuses a call whose outcome could not be kept. The last accepted reply may exceed the limit of bytes. */
    void requireRoom(boolean isOnDisk) {
        if (isOnDisk && (long) SAVED_BYTES_PER_KEY * size() + replyBytes >= MAX_COMMIT_POINT_BYTES) {
            throw full("a DiskState keeps at most " + (MAX_COMMIT_POINT_BYTES >> 20)
                    + " MiB of idempotency keys and results");
        }
        if (size() >= MAX_KEYS || replyBytes >= MAX_REPLY_BYTES) {
            throw full("a service keeps at most " + MAX_KEYS + " idempotency keys, with " + (MAX_REPLY_BYTES >> 20)
                    + " MiB of results");
        }
    }

    private static CommandException full(String limit) {
        return new CommandException("KEYSFULL " + limit + "; nothing was done: try again when keys have expired,"
                + " and shorten their time with CallContext.retainKey");
    }

    /** Adds the outcome of a free key. */
    void add(Outcome outcome) {
        firstExpiry = Math.min(firstExpiry, outcome.expiry());
        tree.add(
                outcome.key().toBytes(),
                new ByteWriter()
                        .writeFixedLong(outcome.call())
                        .writeLong(outcome.expiry())
                        .write(outcome.reply())
                        .toByteArray());
        tree.add(expiryKey(outcome), new byte[0]);
        replyBytes += outcome.reply().length;
        checksum += outcome.checksum();
    }

    private static byte[] expiryKey(Outcome outcome) {
        return new ByteWriter()
                .writeByte(BY_EXPIRY)
                .writeLong(outcome.expiry())
                .write(outcome.key().toBytes())
                .toByteArray();
    }

    private @Nullable Outcome get(Key key) {
        byte[] value = tree.get(key.toBytes());
        return value == null ? null : decode(key, value);
    }

    private static Outcome decode(Key key, byte[] value) {
        ByteReader in = new ByteReader(value);
        return new Outcome(key, in.readFixedLong(), in.readLong(), in.readRest());
    }

    private static Key readKey(ByteReader in) {
        in.readByte();
        return new Key(in.readFixedLong(), in.readFixedLong());
    }

    private static Stream<Outcome> outcomesIn(ReadableTree tree) {
        return tree.stream(new byte[] {BY_KEY}, new byte[] {BY_EXPIRY})
                .map(entry -> decode(readKey(new ByteReader(entry.key())), entry.value()));
    }

    /** Returns the key that expires first, if it does so by a time. */
    private @Nullable Outcome firstExpiring(long until) {
        if (tree.size() == 0 || until < firstExpiry) {
            return null;
        }
        ByteReader in = new ByteReader(
                tree.iterator(new byte[] {BY_EXPIRY}, null, false).next().key());
        in.readByte();
        firstExpiry = in.readLong();
        return firstExpiry <= until ? get(readKey(in)) : null;
    }

    long estimatedBytes() {
        return tree.estimatedBytes();
    }

    /** Estimates the memory that a key with a reply takes. */
    static long bytesOf(byte[] reply) {
        return (long) ESTIMATED_BYTES_PER_KEY + reply.length;
    }

    private void remove(Outcome outcome) {
        tree.remove(outcome.key().toBytes());
        tree.remove(expiryKey(outcome));
        replyBytes -= outcome.reply().length;
        checksum -= outcome.checksum();
    }

    /** Returns these keys without the age that a jump of the time would give them, and discards this instance. */
    IdempotencyKeys moved(TimeCorrection correction) {
        IdempotencyKeys moved = new IdempotencyKeys(trees);
        outcomesIn(tree)
                .forEach(old ->
                        moved.add(new Outcome(old.key(), old.call(), correction.move(old.expiry()), old.reply())));
        discard();
        return moved;
    }

    long nextTick() {
        Outcome first = firstExpiring(Long.MAX_VALUE);
        return first == null ? Long.MAX_VALUE : first.expiry() + TICK_DELAY_NANOS;
    }

    void removeExpired(long now) {
        Outcome expired;
        for (int i = 0; i < MAX_REMOVALS_PER_STEP && (expired = firstExpiring(now)) != null; i++) {
            remove(expired);
        }
    }

    Captured capture() {
        return new Captured(tree.capture(), checksum, replyBytes);
    }

    static IdempotencyKeys read(DataInput in, TreeFactory trees) throws IOException {
        IdempotencyKeys outcomes = new IdempotencyKeys(trees);
        int count = in.readInt();
        if (count == STORED) {
            outcomes.checksum = in.readLong();
            outcomes.replyBytes = in.readLong();
            outcomes.tree.readReference(in);
        }
        for (int left = count; left > 0; left--) {
            outcomes.add(
                    new Outcome(new Key(in.readLong(), in.readLong()), in.readLong(), in.readLong(), readReply(in)));
        }
        return outcomes;
    }

    private static byte[] readReply(DataInput in) throws IOException {
        int length = in.readInt();
        if (length < 1) {
            throw new IOException("the saved idempotency keys are damaged: a reply has the length " + length);
        }
        return JsonMachine.readGrowing(in, new byte[0], length);
    }
}
