package dev.huck.runtime.machine;

import dev.huck.btree.TreeFactory;
import dev.huck.raft.api.CommitPoint;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.ConfigurationCodec;
import dev.huck.runtime.entry.Checksums;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * What the engine keeps beside the state machine, at one entry.
 *
 * <p>In a {@link CommitPoint} it is encoded as: format (1 byte), index (8), term (8), timestamp (8), digest (8), length
 * of the configuration (4), the configuration, the client state as in a snapshot, and the CRC32C of all that (4).
 *
 * @param position the last applied entry
 * @param stamp the replicated time at that entry
 * @param digest the digest of all entries up to that entry
 * @param clients the sessions, users and blocked commands
 */
public record EngineState(
        LogPosition position, Configuration configuration, long stamp, long digest, ReplicatedClientState clients) {
    private static final byte FORMAT = 1;

    /** Returns the state before the first entry. */
    static EngineState initial(TreeFactory trees) {
        return new EngineState(LogPosition.START, Configuration.EMPTY, 0, 0, new ReplicatedClientState(trees));
    }

    CommitPoint encode() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeByte(FORMAT);
        out.writeLong(position.index());
        out.writeLong(position.term());
        out.writeLong(stamp);
        out.writeLong(digest);
        byte[] members = ConfigurationCodec.encode(configuration);
        out.writeInt(members.length);
        out.write(members);
        clients.capture().writeTo(out);
        out.writeInt(0);
        return CommitPoint.of(position.index(), Checksums.putTrailer(bytes.toByteArray()));
    }

    /** @param trees null to leave out the events of the feed */
    static EngineState decode(CommitPoint point, @Nullable TreeFactory trees) throws IOException {
        byte[] encoded = point.nodeState();
        if (!Checksums.hasValidTrailer(encoded)) {
            throw new IOException("its commit point is damaged");
        }
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(encoded));
        if (in.readByte() != FORMAT) {
            throw new IOException("its commit point was written by a newer version of Huck");
        }
        LogPosition position = new LogPosition(in.readLong(), in.readLong());
        if (position.index() != point.index()) {
            throw new IOException("its commit point is damaged");
        }
        long stamp = in.readLong();
        long digest = in.readLong();
        Configuration configuration = ConfigurationCodec.decode(ByteBuffer.wrap(in.readNBytes(in.readInt())));
        return new EngineState(position, configuration, stamp, digest, ReplicatedClientState.read(in, trees));
    }
}
