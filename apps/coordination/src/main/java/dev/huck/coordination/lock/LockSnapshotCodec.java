package dev.huck.coordination.lock;

import dev.huck.raft.api.ComparableState;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.UUID;

/** Writes and reads the lock section of a snapshot. Equal states produce equal bytes. */
final class LockSnapshotCodec {
    private static final int FIRST_FORMAT = 1;
    /** Format 2 has added the owners of sessions, and this one the {@link GrantHold}. */
    private static final int FORMAT_WITH_HOLD = 3;

    private LockSnapshotCodec() {}

    /**
     * Serializes the state into memory. This is fast enough to run between two commands, because {@link LockState} limits
     * the size of the state.
     */
    static byte[] copy(LockState locks) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            write(locks, new DataOutputStream(bytes));
        } catch (IOException e) {
            throw new UncheckedIOException(e); // Writing to memory does not fail.
        }
        return bytes.toByteArray();
    }

    /**
     * Computes the checksum at once, which takes no longer than {@link #copy}. Deadlines count from the lease clock's present
     * time, because nothing depends on where that clock began.
     */
    static ComparableState comparableState(LockState locks) {
        long now = locks.clock.now();
        return ComparableState.blocking(checksum -> {
            checksum.part("sessions").addBytesOf(out -> writeSessions(locks, now, out));
            checksum.part("locks").addBytesOf(out -> writePrimitives(locks, now, out));
            checksum.part("last token").add(locks.lastToken);
            checksum.part("grant hold").add(since(now, locks.hold.deadline()) + " " + locks.hold.longestTtl());
        });
    }

    private static long since(long origin, long deadline) {
        return deadline == LockClaim.NEVER ? deadline : deadline - origin;
    }

    private static void write(LockState locks, DataOutput out) throws IOException {
        out.writeInt(FORMAT_WITH_HOLD);
        locks.hold.write(out);
        locks.clock.write(out);
        out.writeLong(locks.lastToken);
        writeSessions(locks, 0, out);
        writePrimitives(locks, 0, out);
    }

    private static void writeSessions(LockState locks, long origin, DataOutput out) throws IOException {
        out.writeInt(locks.sessions.all().size());
        for (LockSession session : locks.sessions.all()) {
            write(session.id, out);
            SnapshotStrings.write(session.label, out);
            out.writeLong(session.ttl);
            out.writeBoolean(session.isImplicit);
            SnapshotStrings.write(session.owner, out);
            out.writeBoolean(session.isProbed);
            out.writeLong(since(origin, session.deadline));
            session.finishedRequests.write(out);
        }
    }

    private static void writePrimitives(LockState locks, long origin, DataOutput out) throws IOException {
        out.writeInt(locks.primitives.size());
        for (SynchronizationPrimitive primitive : locks.primitives.values()) {
            SnapshotStrings.write(primitive.path, out);
            out.writeByte(primitive.kind.code);
            out.writeInt(primitive.capacity);
            out.writeLong(primitive.firstTokenOfRound);
            writeAll(primitive.granted.values(), origin, out);
            writeAll(primitive.queue, origin, out);
        }
    }

    private static void write(UUID id, DataOutput out) throws IOException {
        out.writeLong(id.getMostSignificantBits());
        out.writeLong(id.getLeastSignificantBits());
    }

    private static void writeAll(Collection<LockClaim> claims, long origin, DataOutput out) throws IOException {
        out.writeInt(claims.size());
        for (LockClaim claim : claims) {
            write(claim.session.id, out);
            SnapshotStrings.write(claim.holder.as(), out);
            out.writeLong(claim.holder.request());
            out.writeBoolean(claim.isShared);
            out.writeInt(claim.permits);
            SnapshotStrings.write(claim.value, out);
            out.writeLong(claim.token);
            out.writeLong(since(origin, claim.waitDeadline));
            out.writeInt(claim.requests.size());
            for (long request : claim.requests) {
                out.writeLong(request);
            }
        }
    }

    /** Reads exactly the bytes that {@link #copy} wrote. */
    static void read(DataInput in, LockState locks) throws IOException {
        int format = in.readInt();
        if (format < FIRST_FORMAT || format > FORMAT_WITH_HOLD) {
            throw new IOException(
                    "the locks are in format " + format + ", and this version reads up to " + FORMAT_WITH_HOLD);
        }
        if (format == FORMAT_WITH_HOLD) {
            locks.hold.read(in);
        }
        locks.clock.read(in);
        locks.lastToken = in.readLong();
        for (int left = in.readInt(); left > 0; left--) {
            LockSession session = new LockSession(
                    readId(in),
                    SnapshotStrings.read(in),
                    in.readLong(),
                    in.readBoolean(),
                    format == FIRST_FORMAT ? LockSession.NO_OWNER : SnapshotStrings.read(in));
            session.isProbed = in.readBoolean();
            locks.sessions.add(session, in.readLong());
            session.finishedRequests.read(in);
        }
        for (int left = in.readInt(); left > 0; left--) {
            SynchronizationPrimitive primitive = new SynchronizationPrimitive(
                    SnapshotStrings.read(in), SynchronizationPrimitiveKind.of(in.readByte()), in.readInt());
            primitive.firstTokenOfRound = in.readLong();
            locks.primitives.put(primitive.path, primitive);
            readAll(in, primitive, locks);
            readAll(in, primitive, locks);
        }
    }

    private static UUID readId(DataInput in) throws IOException {
        return new UUID(in.readLong(), in.readLong());
    }

    private static void readAll(DataInput in, SynchronizationPrimitive primitive, LockState locks) throws IOException {
        for (int left = in.readInt(); left > 0; left--) {
            LockSession session = locks.sessions.find(readId(in));
            if (session == null) {
                throw new IOException("the snapshot has a claim without a session on " + primitive.path);
            }
            LockClaim.Holder holder = new LockClaim.Holder(SnapshotStrings.read(in), in.readLong());
            LockClaim claim =
                    new LockClaim(primitive, session, holder, in.readBoolean(), in.readInt(), SnapshotStrings.read(in));
            claim.token = in.readLong();
            claim.waitDeadline = in.readLong();
            for (int requests = in.readInt(); requests > 0; requests--) {
                claim.requests.add(in.readLong());
            }
            locks.restore(claim);
        }
    }
}
