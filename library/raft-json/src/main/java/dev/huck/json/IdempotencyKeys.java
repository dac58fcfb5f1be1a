package dev.huck.json;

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
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/** The replicated outcomes of the calls that had an idempotency key. Keys are hashed, so their length costs no memory. */
final class IdempotencyKeys {
    // These constants decide the outcome of logged writes, so changing them would change a replay.
    static final int MAX_KEYS = 1_000_000;
    static final int MAX_REPLY_BYTES = 128 << 20;
    /** Each commit of a state on disk copies all keys several times, which the node's check of its heap can't foresee. */
    static final int MAX_COMMIT_POINT_BYTES = 8 << 20;

    private static final int SAVED_BYTES_PER_KEY = 4 * Long.BYTES + Integer.BYTES;
    static final Duration DEFAULT_RETENTION = Duration.ofHours(24);
    static final Duration MAX_RETENTION = Duration.ofDays(3650);
    private static final int MAX_REMOVALS_PER_STEP = 10_000;
    /** Expired keys wait this long for a tick, so that one log entry removes many of them. */
    private static final long TICK_DELAY_NANOS = Duration.ofMinutes(1).toNanos();

    /** The first 128 bits of a key's SHA-256. */
    record Key(long high, long low) {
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

    private final Map<Key, Outcome> byKey = new LinkedHashMap<>();
    /** May also have expired outcomes that {@link #find} has removed from the map. */
    private final PriorityQueue<Outcome> byExpiry = new PriorityQueue<>(Comparator.comparingLong(Outcome::expiry)
            .thenComparingLong(outcome -> outcome.key().high())
            .thenComparingLong(outcome -> outcome.key().low()));

    private long replyBytes;
    private long checksum;

    IdempotencyKeys(List<Outcome> saved) {
        saved.forEach(this::add);
    }

    int size() {
        return byKey.size();
    }

    long replyBytes() {
        return replyBytes;
    }

    /** Returns the outcome that a key has at a time; null if the key is free. */
    @Nullable
    Outcome find(Key key, long now) {
        removeExpired(now);
        Outcome outcome = byKey.get(key);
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

    void add(Outcome outcome) {
        byKey.put(outcome.key(), outcome);
        byExpiry.add(outcome);
        replyBytes += outcome.reply().length;
        checksum += outcome.checksum();
    }

    private void remove(Outcome outcome) {
        byKey.remove(outcome.key());
        replyBytes -= outcome.reply().length;
        checksum -= outcome.checksum();
        // The queue must begin with an outcome of the map, as it does on a node that has loaded a snapshot.
        while (!byExpiry.isEmpty()
                && !byExpiry.element().equals(byKey.get(byExpiry.element().key()))) {
            byExpiry.remove();
        }
    }

    /** Returns these keys without the age that a jump of the time would give them. */
    IdempotencyKeys moved(TimeCorrection correction) {
        return new IdempotencyKeys(byKey.values().stream()
                .map(old -> new Outcome(old.key(), old.call(), correction.move(old.expiry()), old.reply()))
                .toList());
    }

    long nextTick() {
        return byExpiry.isEmpty() ? Long.MAX_VALUE : byExpiry.element().expiry() + TICK_DELAY_NANOS;
    }

    void removeExpired(long now) {
        for (int i = 0;
                i < MAX_REMOVALS_PER_STEP
                        && !byExpiry.isEmpty()
                        && byExpiry.element().expiry() <= now;
                i++) {
            remove(byExpiry.element());
        }
    }

    void addTo(StateChecksum parts) {
        if (!byKey.isEmpty()) {
            parts.part("idempotency keys").add(checksum);
        }
    }

    /** Returns the outcomes as they are now, in the same order on every node. */
    List<Outcome> capture() {
        return new ArrayList<>(byKey.values());
    }

    static void write(List<Outcome> outcomes, DataOutput out) throws IOException {
        out.writeInt(outcomes.size());
        for (Outcome outcome : outcomes) {
            out.writeLong(outcome.key().high());
            out.writeLong(outcome.key().low());
            out.writeLong(outcome.call());
            out.writeLong(outcome.expiry());
            out.writeInt(outcome.reply().length);
            out.write(outcome.reply());
        }
    }

    static List<Outcome> read(DataInput in) throws IOException {
        List<Outcome> outcomes = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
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
