package dev.huck.raft.core.replica.wire;

import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.entry.Checksums;
import dev.huck.runtime.entry.CommittedTerms;
import dev.huck.runtime.message.PeerMessage;
import dev.huck.runtime.message.RaftMessage;
import dev.huck.runtime.storage.DataDirectoryIncarnation;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Encodes envelopes as frames and decodes them. Layout: version of the protocol (2 bytes), cluster id (8), group id
 * (8), receiver (8), sender's address (4 for its length, then UTF-8), the sender's incarnation (8) and run id (8), the
 * receiver's run id that the sender has on record (8), type (1), the message, and at the end the CRC32C of everything
 * before it (4). Numbers are big-endian. Version and checksum have the same position in every version, so that a newer
 * version can be told from damage.
 */
public final class PeerCodec {

    /** The newest version of the protocol. */
    public static final int NEWEST = Member.SupportedVersions.NEWEST_PROTOCOL;

    private static final int OLDEST = Member.SupportedVersions.OLDEST_PROTOCOL;

    /** Huck 1.0 expects the applied index in an append or its reply, unless the frame has this version. */
    private static final int WITHOUT_APPLIED_INDEX = 1;

    private static final int CHECKSUM = 4;
    private static final int MIN_FRAME_BYTES = 2 + CHECKSUM;

    private PeerCodec() {}

    /**
     * Encodes an envelope.
     *
     * @throws IllegalArgumentException when the entries of an append do not follow each other
     * @throws ArithmeticException when it is longer than 2 GiB
     */
    public static byte[] encode(PeerEnvelope envelope) {
        List<ByteBuffer> parts = encodeInParts(envelope);
        if (parts.size() == 1) {
            return parts.get(0).array();
        }
        ByteBuffer frame = ByteBuffer.allocate(
                parts.stream().mapToInt(ByteBuffer::remaining).sum());
        parts.forEach(frame::put);
        return frame.array();
    }

    /**
     * Same as {@link #encode}, but without copying long values: allocating hundreds of megabytes for each peer would delay
     * heartbeats.
     *
     * @return the parts of the frame, in order; a single part spans its whole array
     * @throws IllegalArgumentException when the entries of an append do not follow each other
     * @throws ArithmeticException when it is longer than 2 GiB
     */
    public static List<ByteBuffer> encodeInParts(PeerEnvelope envelope) {
        PeerFrameWriter measure = new PeerFrameWriter(null);
        write(measure, envelope);
        PeerFrameWriter out = new PeerFrameWriter(ByteBuffer.allocate(measure.written() + CHECKSUM));
        write(out, envelope);
        return out.finish();
    }

    /**
     * Decodes a frame. Takes no more memory than a small multiple of the frame's own length, whatever lengths the frame
     * claims.
     *
     * @param frame any bytes
     * @return what {@link #encode} was given
     * @throws MalformedFrameException when the bytes are not an undamaged frame of a known version; the message says why
     */
    public static PeerEnvelope decode(byte[] frame) throws MalformedFrameException {
        return decode(frame, NEWEST);
    }

    /**
     * Like {@link #decode(byte[])}, but understands only versions up to the given one.
     *
     * @param frame any bytes
     * @param newest the newest version to understand
     * @return what {@link #encode} was given
     * @throws MalformedFrameException when the bytes are not an undamaged frame of these versions; the message says why
     */
    public static PeerEnvelope decode(byte[] frame, int newest) throws MalformedFrameException {
        if (frame.length < MIN_FRAME_BYTES) {
            throw new MalformedFrameException("cut off: " + frame.length + " bytes are no frame");
        }
        int end = frame.length - CHECKSUM;
        if (!Checksums.hasValidTrailer(frame)) {
            throw new MalformedFrameException("bad checksum over " + end + " bytes");
        }
        PeerFrameReader in = new PeerFrameReader(frame, end);
        int version = in.u16();
        if (version < 1 || version > newest) {
            throw new MalformedFrameException(
                    "protocol version " + version + " unknown; this node speaks up to " + newest);
        }
        long clusterId = in.i64();
        long groupId = in.i64();
        long receiver = in.i64();
        String senderAddress = in.text();
        DataDirectoryIncarnation incarnation = new DataDirectoryIncarnation(in.i64(), in.i64());
        long heard = in.i64();
        PeerMessage message = PeerMessageDecoder.read(in);
        if (in.remaining() > 0) {
            throw new MalformedFrameException("nonsense: " + in.remaining() + " bytes after the message");
        }
        return new PeerEnvelope(clusterId, groupId, receiver, senderAddress, incarnation, heard, message);
    }

    private static void write(PeerFrameWriter out, PeerEnvelope envelope) {
        out.i16(version(envelope.message()));
        out.i64(envelope.clusterId());
        out.i64(envelope.groupId());
        out.i64(envelope.receiver());
        out.text(envelope.senderAddress());
        out.i64(envelope.incarnation().number());
        out.i64(envelope.incarnation().run());
        out.i64(envelope.heard());
        envelope.message().handle(new PeerMessageEncoder(out));
    }

    /**
     * Whether a node from before Huck 1.0 could have sent a frame, and this build could not. Huck 1.0 sends such frames too.
     *
     * @param frame the frame of the message
     */
    public static boolean hasOldForm(byte[] frame, PeerMessage message) {
        return ByteBuffer.wrap(frame).getShort() < Math.min(OLDEST, version(message));
    }

    private static int version(PeerMessage message) {
        if ((message instanceof RaftMessage.Append append && append.applied() == null)
                || (message instanceof RaftMessage.AppendReply reply && reply.applied() == null)) {
            return WITHOUT_APPLIED_INDEX;
        }
        return message instanceof RaftMessage.InstallSnapshot install
                        && !install.committed().ends().isEmpty()
                ? CommittedTerms.MIN_PROTOCOL
                : OLDEST;
    }
}
