package dev.huck.raft.core.wire;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.message.Admission.Confirm;
import dev.huck.raft.core.message.Admission.JoinRequest;
import dev.huck.raft.core.message.Comparison;
import dev.huck.raft.core.message.Forwarding;
import dev.huck.raft.core.message.Introduction;
import dev.huck.raft.core.message.Message;
import dev.huck.raft.core.message.Message.Append;
import dev.huck.raft.core.message.Message.AppendReply;
import dev.huck.raft.core.message.Message.InstallSnapshot;
import dev.huck.raft.core.message.Message.ServeChunk;
import dev.huck.raft.core.message.Message.TimeoutNow;
import dev.huck.raft.core.message.PeerMessage;
import dev.huck.raft.core.message.RollCall;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class PeerCodecTest {
    private static final Envelope SMALL = Samples.envelope(new TimeoutNow(1, -2, 3));

    static List<PeerMessage> messages() {
        return Samples.messages();
    }

    @ParameterizedTest
    @MethodSource("messages")
    void messageReadsBackAsItWasWritten(PeerMessage message) throws FrameException {
        Envelope envelope = Samples.envelope(message);
        Envelope read = PeerCodec.decode(PeerCodec.encode(envelope));
        assertEquals(Samples.inWords(envelope), Samples.inWords(read));
    }

    @Test
    void everyKindOfMessageIsAmongTheSamples() {
        Set<String> sampled = messages().stream()
                .map(message -> message.getClass().getName())
                .collect(Collectors.toCollection(TreeSet::new));
        Set<String> there =
                records(PeerMessage.class).map(Class::getName).collect(Collectors.toCollection(TreeSet::new));
        assertEquals(there, sampled);
    }

    private static Stream<Class<?>> records(Class<?> type) {
        return type.isSealed()
                ? Arrays.stream(type.getPermittedSubclasses()).flatMap(PeerCodecTest::records)
                : Stream.of(type);
    }

    @Test
    void longEntryTravelsInItsOwnArrayBetweenTheOtherParts() throws FrameException {
        byte[] payload = new byte[FrameWriter.LONG];
        Arrays.fill(payload, (byte) 7);
        List<LogEntry> entries =
                List.of(new LogEntry(1, 1, new byte[9]), new LogEntry(2, 1, payload), new LogEntry(3, 1, new byte[8]));
        Envelope envelope = Samples.envelope(new Append(1, -2, 3, 4, 5, LogPosition.START, entries, 6));
        List<ByteBuffer> parts = PeerCodec.encodeInParts(envelope);
        assertEquals(3, parts.size());
        assertSame(payload, parts.get(1).array());
        Envelope read = PeerCodec.decode(PeerCodec.encode(envelope));
        assertEquals(Samples.inWords(envelope), Samples.inWords(read));
    }

    /** Any change of this layout breaks the communication between two versions in a running cluster. */
    @Test
    void layoutOfFrameIsPinned() {
        assertEquals(
                "0001" + "1122334455667788" + "0000000000000009"
                        + "fffffffffffffffe" // version, cluster, group, receiver
                        + "0000000e" + "3132372e302e302e313a37343831" // sender's address
                        + "000000000000000c" + "fffffffffffffff3" + "000000000000000e" // incarnation, run, heard
                        + "09" + "0000000000000001" + "fffffffffffffffe" + "0000000000000003" // type, from, to, term
                        + "fe5be0ad", // CRC32C
                HexFormat.of().formatHex(PeerCodec.encode(SMALL)));
    }

    @Test
    void damagedFrameIsToldByItsChecksum() {
        byte[] frame = PeerCodec.encode(SMALL);
        frame[20] ^= 1;
        assertEquals("bad checksum over 93 bytes", reason(frame));
    }

    @Test
    void whatTheOldVersionCanSayIsSaidInTheOldVersion() throws FrameException {
        for (PeerMessage message : Samples.messages()) {
            boolean two = message instanceof ServeChunk
                    || message instanceof Message.NoChunk
                    || message instanceof Message.Fetch
                    || message instanceof Message.Fetched
                    || (message instanceof InstallSnapshot install && install.leader() != install.from())
                    || (message instanceof Append append && append.applied() != null)
                    || (message instanceof AppendReply reply && reply.applied() != null)
                    || (message instanceof JoinRequest request && request.readmit());
            boolean three = message instanceof Introduction
                    || message instanceof Confirm
                    || (message instanceof JoinRequest request
                            && !request.basis().equals(LogPosition.START))
                    || (message instanceof Forwarding.Commands commands
                            && commands.items().get(0).rank() != 0)
                    || message instanceof Forwarding.Left
                    || message instanceof Forwarding.Expected
                    || (message instanceof RollCall.Question question && question.detailed())
                    || (message instanceof RollCall.Answer answer
                            && !answer.figures().isEmpty())
                    || (message instanceof Comparison.Report report && report.wallNanos() != 0);
            byte[] frame = PeerCodec.encode(Samples.envelope(message));
            int version = three ? 3 : two ? 2 : 1;
            assertEquals(version, frame[1], message.toString());
            if (version > 1) {
                assertEquals(
                        "protocol version " + version + " unknown; this node speaks 1",
                        assertThrows(FrameException.class, () -> PeerCodec.decode(frame, 1))
                                .getMessage());
            } else {
                assertArrayEquals(frame, PeerCodec.encode(PeerCodec.decode(frame, 1)));
            }
        }
    }

    /**
     * Protocol versions 1 and 2 are released. A new message type needs a newer version, or older nodes would treat it
     * as damage.
     */
    @Test
    void noKindIsAddedToTheFirstTwoVersions() {
        Set<Class<?>> kinds = messages().stream()
                .filter(message -> MessageCodec.version(message) <= 2)
                .map(Object::getClass)
                .collect(Collectors.toSet());
        assertEquals(32, kinds.size(), kinds::toString);
    }

    @Test
    void frameOfNewerVersionIsToldByItsVersion() {
        byte[] frame = PeerCodec.encode(SMALL);
        frame[1] = PeerCodec.NEWEST + 1;
        assertEquals("protocol version 4 unknown; this node speaks 1..3", reason(sealed(frame)));
    }

    @Test
    void unknownTypeIsToldByItsNumber() {
        byte[] frame = PeerCodec.encode(SMALL);
        frame[26 + 4 + 14 + 24] = 99;
        assertEquals("message type 99 unknown", reason(sealed(frame)));
    }

    @Test
    void frameThatEndsTooEarlyIsToldByWhatIsMissing() {
        byte[] frame = PeerCodec.encode(SMALL);
        assertEquals("cut off: 8 bytes wanted, 7 left", reason(sealed(Arrays.copyOf(frame, frame.length - 1))));
    }

    @Test
    void frameWithMoreThanItsMessageIsRefused() {
        byte[] frame = PeerCodec.encode(SMALL);
        assertEquals("nonsense: 3 bytes after the message", reason(sealed(Arrays.copyOf(frame, frame.length + 3))));
    }

    @Test
    void nothingAtAllIsNoFrame() {
        assertEquals("cut off: 0 bytes are no frame", reason(new byte[0]));
    }

    @Test
    void declaredNumberOfEntriesIsComparedWithWhatIsThere() {
        byte[] frame = PeerCodec.encode(Samples.envelope(new Append(1, -2, 3, 4, 5, LogPosition.START, List.of(), 6)));
        ByteBuffer.wrap(frame).putInt(frame.length - 8, Integer.MAX_VALUE);
        assertEquals("nonsense: 2147483647 entries after index 0 in 0 bytes", reason(sealed(frame)));
    }

    @Test
    void declaredLengthOfTextIsComparedWithWhatIsThere() {
        byte[] frame = PeerCodec.encode(SMALL);
        ByteBuffer.wrap(frame).putInt(26, Integer.MAX_VALUE);
        assertEquals("cut off: 2147483647 bytes wanted, 63 left", reason(sealed(frame)));
    }

    @Test
    void entriesThatDoNotFollowTheirPlaceAreNotEncoded() {
        List<LogEntry> entries = List.of(new LogEntry(7, 1, new byte[0]));
        Append append = new Append(1, -2, 3, 4, 5, new LogPosition(5, 1), entries, 6);
        assertThrows(IllegalArgumentException.class, () -> PeerCodec.encode(Samples.envelope(append)));
    }

    private static String reason(byte[] frame) {
        return assertThrows(FrameException.class, () -> PeerCodec.decode(frame)).getMessage();
    }

    /** Replaces the frame's checksum by the correct one for its current content. */
    static byte[] sealed(byte[] frame) {
        CRC32C checksum = new CRC32C();
        checksum.update(frame, 0, frame.length - 4);
        return ByteBuffer.wrap(frame)
                .putInt(frame.length - 4, (int) checksum.getValue())
                .array();
    }
}
