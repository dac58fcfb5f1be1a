package dev.huck.coordination.lock;

import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.UUID;

/** Writes and reads the lock section of a snapshot. Equal states produce equal bytes. */
final class LockSnapshot {
    private static final int FORMAT = 1;

    private LockSnapshot() {}

    /**
     * Serializes the state into memory. This is fast enough to run between two commands, because {@link Locks} limits
     * the size of the state.
     */
    static byte[] copy(Locks locks) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            write(locks, new DataOutputStream(bytes));
        } catch (IOException e) {
            throw new UncheckedIOException(e); // Writing to memory does not fail.
        }
        return bytes.toByteArray();
    }

    private static void write(Locks locks, DataOutput out) throws IOException {
        out.writeInt(FORMAT);
        locks.clock.write(out);
        out.writeLong(locks.lastToken);
        out.writeInt(locks.sessions.all().size());
        for (Session session : locks.sessions.all()) {
            write(session.id, out);
            Texts.write(session.label, out);
            out.writeLong(session.ttl);
            out.writeBoolean(session.isOwn);
            out.writeBoolean(session.isAsked);
            out.writeLong(session.deadline);
            session.past.write(out);
        }
        out.writeInt(locks.places.size());
        for (Place place : locks.places.values()) {
            Texts.write(place.path, out);
            out.writeByte(place.kind.code);
            out.writeInt(place.capacity);
            out.writeLong(place.opened);
            writeAll(place.granted.values(), out);
            writeAll(place.queue, out);
        }
    }

    private static void write(UUID id, DataOutput out) throws IOException {
        out.writeLong(id.getMostSignificantBits());
        out.writeLong(id.getLeastSignificantBits());
    }

    private static void writeAll(Collection<Claim> claims, DataOutput out) throws IOException {
        out.writeInt(claims.size());
        for (Claim claim : claims) {
            write(claim.session.id, out);
            Texts.write(claim.holder.as(), out);
            out.writeLong(claim.holder.request());
            out.writeBoolean(claim.isShared);
            out.writeInt(claim.permits);
            Texts.write(claim.value, out);
            out.writeLong(claim.token);
            out.writeLong(claim.until);
            out.writeInt(claim.requests.size());
            for (long request : claim.requests) {
                out.writeLong(request);
            }
        }
    }

    /** Reads exactly the bytes that {@link #copy} wrote. */
    static void read(DataInput in, Locks locks) throws IOException {
        int format = in.readInt();
        if (format != FORMAT) {
            throw new IOException("the locks are in format " + format + ", and this version reads " + FORMAT);
        }
        locks.clock.read(in);
        locks.lastToken = in.readLong();
        for (int left = in.readInt(); left > 0; left--) {
            Session session = new Session(readId(in), Texts.read(in), in.readLong(), in.readBoolean());
            session.isAsked = in.readBoolean();
            locks.sessions.add(session, in.readLong());
            session.past.read(in);
        }
        for (int left = in.readInt(); left > 0; left--) {
            Place place = new Place(Texts.read(in), Kind.of(in.readByte()), in.readInt());
            place.opened = in.readLong();
            locks.places.put(place.path, place);
            readAll(in, place, locks);
            readAll(in, place, locks);
        }
    }

    private static UUID readId(DataInput in) throws IOException {
        return new UUID(in.readLong(), in.readLong());
    }

    private static void readAll(DataInput in, Place place, Locks locks) throws IOException {
        for (int left = in.readInt(); left > 0; left--) {
            Session session = locks.sessions.find(readId(in));
            if (session == null) {
                throw new IOException("the snapshot has a claim without a session on " + place.path);
            }
            Claim.Holder holder = new Claim.Holder(Texts.read(in), in.readLong());
            Claim claim = new Claim(place, session, holder, in.readBoolean(), in.readInt(), Texts.read(in));
            claim.token = in.readLong();
            claim.until = in.readLong();
            for (int requests = in.readInt(); requests > 0; requests--) {
                claim.requests.add(in.readLong());
            }
            locks.restore(claim);
        }
    }
}
