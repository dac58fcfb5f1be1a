package dev.huck.raft.testkit.sim.cluster;

import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.replica.wire.MalformedFrameException;
import dev.huck.raft.core.replica.wire.PeerCodec;
import dev.huck.raft.core.replica.wire.PeerEnvelope;
import dev.huck.raft.testkit.sim.world.SimRandom;
import dev.huck.runtime.message.RaftMessage;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Creates frames that nodes must ignore because they come from another cluster, group or protocol version. The frames
 * carry an impossibly high term, which reveals a node that accepts one.
 */
final class ForeignClusterFrameFactory {
    /** No simulated cluster reaches this term by itself. */
    static final long FIRST_TERM = 1L << 62;

    private ForeignClusterFrameFactory() {}

    /**
     * Returns a frame with the addressing of a real frame, except for one difference that obliges the receiver to
     * ignore it.
     */
    static byte[] frame(byte[] own, SimRandom random) {
        try {
            PeerEnvelope like = PeerCodec.decode(own);
            long from = random.nextLong();
            long term = FIRST_TERM + random.nextLong(1_000);
            LogPosition far = new LogPosition(1 << 20, term);
            RaftMessage message = switch (random.nextInt(3)) {
                case 0 -> new RaftMessage.RequestVote(from, like.receiver(), term, far, random.nextBoolean());
                case 1 -> new RaftMessage.PreVote(from, like.receiver(), term, far);
                default -> new RaftMessage.Append(from, like.receiver(), term, 1, 1, LogPosition.START, List.of(), 0);
            };
            boolean otherVersion = random.nextInt(3) == 0;
            boolean otherGroup = random.nextBoolean();
            byte[] frame = PeerCodec.encode(new PeerEnvelope(
                    otherVersion || otherGroup ? like.clusterId() : (like.clusterId() ^ 1) | 2,
                    otherGroup && !otherVersion ? like.groupId() + 1 : like.groupId(),
                    like.receiver(),
                    like.senderAddress(),
                    like.incarnation(),
                    like.heard(),
                    message));
            return otherVersion ? ofAnotherVersion(frame) : frame;
        } catch (MalformedFrameException e) {
            throw new IllegalStateException("a node sent an undecodable frame", e);
        }
    }

    /** Changes the protocol version in the frame's first two bytes, and updates the checksum. */
    private static byte[] ofAnotherVersion(byte[] frame) {
        frame[1] ^= 64;
        CRC32C checksum = new CRC32C();
        checksum.update(frame, 0, frame.length - 4);
        java.nio.ByteBuffer.wrap(frame).putInt(frame.length - 4, (int) checksum.getValue());
        return frame;
    }
}
