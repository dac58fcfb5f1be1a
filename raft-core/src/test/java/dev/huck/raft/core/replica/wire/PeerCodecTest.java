package dev.huck.raft.core.replica.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.message.PeerMessage;
import dev.huck.runtime.message.RaftMessage.Append;
import dev.huck.runtime.message.RaftMessage.InstallSnapshot;
import dev.huck.runtime.message.RaftMessage.TimeoutNow;
import dev.huck.runtime.storage.DataDirectoryIncarnation;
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
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class PeerCodecTest {
    private static final PeerEnvelope SMALL = SamplePeerMessages.envelope(new TimeoutNow(1, -2, 3));

    static List<PeerMessage> messages() {
        return SamplePeerMessages.messages();
    }

    @ParameterizedTest
    @MethodSource("messages")
    void messageReadsBackAsItWasWritten(PeerMessage message) throws MalformedFrameException {
        PeerEnvelope envelope = SamplePeerMessages.envelope(message);
        PeerEnvelope read = PeerCodec.decode(PeerCodec.encode(envelope));
        assertEquals(SamplePeerMessages.describe(envelope), SamplePeerMessages.describe(read));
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
    void longEntryIsEncodedAsASeparateBufferWithoutCopying() throws MalformedFrameException {
        byte[] payload = new byte[PeerFrameWriter.ZERO_COPY_BYTES];
        Arrays.fill(payload, (byte) 7);
        List<LogEntry> entries =
                List.of(new LogEntry(1, 1, new byte[9]), new LogEntry(2, 1, payload), new LogEntry(3, 1, new byte[8]));
        PeerEnvelope envelope = SamplePeerMessages.envelope(new Append(1, -2, 3, 4, 5, LogPosition.START, entries, 6));
        List<ByteBuffer> parts = PeerCodec.encodeInParts(envelope);
        assertEquals(3, parts.size());
        assertSame(payload, parts.get(1).array());
        PeerEnvelope read = PeerCodec.decode(PeerCodec.encode(envelope));
        assertEquals(SamplePeerMessages.describe(envelope), SamplePeerMessages.describe(read));
    }

    /** Any change of this layout breaks the communication between two versions in a running cluster. */
    @Test
    void layoutOfFrameIsPinned() {
        assertEquals(
                "0006" + "1122334455667788" + "0000000000000009"
                        + "fffffffffffffffe" // version, cluster, group, receiver
                        + "0000000e" + "3132372e302e302e313a37343831" // sender's address
                        + "000000000000000c" + "fffffffffffffff3" + "000000000000000e" // incarnation, run, heard
                        + "09" + "0000000000000001" + "fffffffffffffffe" + "0000000000000003" // type, from, to, term
                        + "66606dbb", // CRC32C
                HexFormat.of().formatHex(PeerCodec.encode(SMALL)));
    }

    @Test
    void damagedFrameIsRejectedByItsChecksum() {
        byte[] frame = PeerCodec.encode(SMALL);
        frame[20] ^= 1;
        assertEquals("bad checksum over 93 bytes", reason(frame));
    }

    @Test
    void everyMessageButOneWithCommittedTermsIsUnderstoodInTheOldestProtocol() throws MalformedFrameException {
        for (PeerMessage message : SamplePeerMessages.messages()) {
            byte[] frame =
                    PeerCodec.encode(new PeerEnvelope(1, 0, 2, "a:1", new DataDirectoryIncarnation(1, 1), 0, message));
            assertFalse(PeerCodec.hasOldForm(frame, message));
            if (message instanceof InstallSnapshot install
                    && !install.committed().ends().isEmpty()) {
                assertThrows(MalformedFrameException.class, () -> PeerCodec.decode(frame, 6));
            } else {
                assertEquals(
                        message.getClass(), PeerCodec.decode(frame, 6).message().getClass());
            }
        }
    }

    @Test
    void errorForANewerProtocolVersionNamesTheVersion() {
        byte[] frame = PeerCodec.encode(SMALL);
        frame[1] = PeerCodec.NEWEST + 1;
        assertEquals("protocol version 8 unknown; this node speaks up to 7", reason(withValidChecksum(frame)));
    }

    @Test
    void errorForAnUnknownMessageTypeNamesTheType() {
        byte[] frame = PeerCodec.encode(SMALL);
        frame[26 + 4 + 14 + 24] = 99;
        assertEquals("message type 99 unknown", reason(withValidChecksum(frame)));
    }

    @Test
    void errorForATruncatedFrameNamesTheMissingBytes() {
        byte[] frame = PeerCodec.encode(SMALL);
        assertEquals(
                "cut off: 8 bytes wanted, 7 left", reason(withValidChecksum(Arrays.copyOf(frame, frame.length - 1))));
    }

    @Test
    void frameWithBytesAfterItsMessageIsRefused() {
        byte[] frame = PeerCodec.encode(SMALL);
        assertEquals(
                "nonsense: 3 bytes after the message",
                reason(withValidChecksum(Arrays.copyOf(frame, frame.length + 3))));
    }

    @Test
    void emptyFrameIsRefused() {
        assertEquals("cut off: 0 bytes are no frame", reason(new byte[0]));
    }

    @Test
    void entryCountLargerThanTheFrameIsRefused() {
        byte[] frame = PeerCodec.encode(
                SamplePeerMessages.envelope(new Append(1, -2, 3, 4, 5, LogPosition.START, List.of(), 6)));
        ByteBuffer.wrap(frame).putInt(frame.length - 8, Integer.MAX_VALUE);
        assertEquals("nonsense: 2147483647 entries after index 0 in 0 bytes", reason(withValidChecksum(frame)));
    }

    @Test
    void textLengthLargerThanTheFrameIsRefused() {
        byte[] frame = PeerCodec.encode(SMALL);
        ByteBuffer.wrap(frame).putInt(26, Integer.MAX_VALUE);
        assertEquals("cut off: 2147483647 bytes wanted, 63 left", reason(withValidChecksum(frame)));
    }

    @Test
    void appendWithNonConsecutiveEntriesIsNotEncoded() {
        List<LogEntry> entries = List.of(new LogEntry(7, 1, new byte[0]));
        Append append = new Append(1, -2, 3, 4, 5, new LogPosition(5, 1), entries, 6);
        assertThrows(IllegalArgumentException.class, () -> PeerCodec.encode(SamplePeerMessages.envelope(append)));
    }

    private static String reason(byte[] frame) {
        return assertThrows(MalformedFrameException.class, () -> PeerCodec.decode(frame))
                .getMessage();
    }

    /** Replaces the frame's checksum by the correct one for its current content. */
    static byte[] withValidChecksum(byte[] frame) {
        CRC32C checksum = new CRC32C();
        checksum.update(frame, 0, frame.length - 4);
        return ByteBuffer.wrap(frame)
                .putInt(frame.length - 4, (int) checksum.getValue())
                .array();
    }

    @Test
    void entriesWhoseIndexesWouldOverflowAreRefused() {
        List<LogEntry> entry = List.of(new LogEntry(1, 1, new byte[0]));
        byte[] frame =
                PeerCodec.encode(SamplePeerMessages.envelope(new Append(1, -2, 3, 4, 5, LogPosition.START, entry, 6)));
        // The previous index is followed by its term, the commit index, the count, the entry and the checksum.
        ByteBuffer.wrap(frame).putLong(frame.length - (8 + 8 + 8 + 4 + 12 + 4), Long.MAX_VALUE);

        assertEquals(
                "nonsense: 1 entries after index " + Long.MAX_VALUE + " in 12 bytes", reason(withValidChecksum(frame)));
    }

    @ParameterizedTest
    @CsvSource({"0, n1, host:1", "1, '', host:1", "1, n1, ''"})
    void memberWithoutAStoreIdOrNameOrAddressIsRefused(long store, String id, String address) {
        ByteBuffer bytes = ByteBuffer.allocate(100);
        PeerFrameWriter out = new PeerFrameWriter(bytes);
        out.i8(PeerMessageDecoder.JOIN_REQUEST);
        out.i64(store);
        out.text(id);
        out.text(address);
        PeerFrameReader in = new PeerFrameReader(bytes.array(), bytes.capacity());

        assertEquals(
                "nonsense: a member without a store id, a node id or an address",
                assertThrows(MalformedFrameException.class, () -> PeerMessageDecoder.read(in))
                        .getMessage());
    }
}
