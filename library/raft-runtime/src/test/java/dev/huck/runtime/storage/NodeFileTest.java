package dev.huck.runtime.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Durability;
import dev.huck.runtime.cluster.DataLossCause;
import dev.huck.runtime.cluster.HardState;
import dev.huck.runtime.env.Disk;
import dev.huck.runtime.testing.PowerLossDisk;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NodeFileTest {
    static final NodeRecord FIRST = new NodeRecord(
            11,
            "zürich-1",
            -12,
            "127.0.0.1:7481",
            new HardState(13, -14),
            new DataDirectoryIncarnation(15, 16),
            false,
            true,
            false,
            DataLossCause.POWER,
            NodeRecord.ALL,
            "a-boot",
            Durability.MEDIUM,
            Map.of(17L, new DataDirectoryIncarnation(18, 19)));
    static final NodeRecord SECOND = FIRST.withHardState(new HardState(14, 99));

    private static final int SLOT_BITS = NodeFileSlot.SIZE * 8;

    private final PowerLossDisk disk = new PowerLossDisk(1);

    @Test
    void newDirectoryHasNoRecord() throws IOException {
        assertNull(read(disk));
    }

    @Test
    void openingANewDirectoryLeavesNoFile() throws IOException {
        read(disk);
        assertEquals("[]", disk.list("").toString());
    }

    @Test
    void recordReadsBackAsItWasWritten() throws IOException {
        write(disk, FIRST);
        assertEquals(FIRST, read(disk));
    }

    @Test
    void eachWithMethodReplacesOnlyItsOwnField() throws IOException {
        NodeRecord other = FIRST.withCluster(21)
                .withAddress("127.0.0.1:7482")
                .withHardState(new HardState(22, 23))
                .withIncarnation(new DataDirectoryIncarnation(24, 25))
                .withHeard()
                .withFounded(false)
                .withClean(true)
                .withLoss(DataLossCause.CORRUPTION)
                .withTrusted(20)
                .withBootId("")
                .withLastDurability(Durability.HIGH);
        write(disk, other);
        NodeRecord expected = new NodeRecord(
                21,
                "zürich-1",
                -12,
                "127.0.0.1:7482",
                new HardState(22, 23),
                new DataDirectoryIncarnation(24, 25),
                true,
                false,
                true,
                DataLossCause.CORRUPTION,
                20,
                "",
                Durability.HIGH,
                Map.of(17L, new DataDirectoryIncarnation(18, 19)));
        assertEquals(expected, read(disk));
    }

    @Test
    void newIncarnationIsNotYetRecordedByAnyMember() {
        assertFalse(FIRST.withHeard()
                .withIncarnation(new DataDirectoryIncarnation(16, 17))
                .heard());
    }

    @Test
    void newestOfManyRecordsReadsBack() throws IOException {
        try (NodeFile file = NodeFile.open(disk)) {
            for (long term = 1; term <= 9; term++) {
                file.write(FIRST.withHardState(new HardState(term, 0)));
            }
        }
        assertEquals(FIRST.withHardState(new HardState(9, 0)), read(disk));
    }

    @Test
    void reopenedFileContinuesItsSequenceNumbers() throws IOException {
        write(disk, FIRST);
        write(disk, SECOND);
        write(disk, FIRST);
        assertEquals(FIRST, read(disk));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void bitFlipAnywhereInEitherCopyLeavesTheNewestRecord(int slot) throws IOException {
        for (int bit = 0; bit < SLOT_BITS; bit += 97) {
            PowerLossDisk rotten = new PowerLossDisk(bit);
            write(rotten, FIRST);
            write(rotten, SECOND);
            rotten.flipBit("node", slot * SLOT_BITS + bit);
            assertEquals(SECOND, read(rotten), "bit " + bit);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void damagedCopyIsRepairedOnOpenSoTheOtherMayBeDamagedLater(int slot) throws IOException {
        write(disk, FIRST);
        disk.flipBit("node", slot * SLOT_BITS + 100);
        read(disk);
        disk.flipBit("node", (1 - slot) * SLOT_BITS + 100);
        assertEquals(FIRST, read(disk));
    }

    @Test
    void fileThatLostItsSecondHalfIsRepaired() throws IOException {
        write(disk, FIRST);
        disk.put("node", Arrays.copyOf(disk.content("node"), NodeFileSlot.SIZE + 7));
        read(disk);
        assertEquals(2 * NodeFileSlot.SIZE, disk.content("node").length);
    }

    @Test
    void errorForTwoDamagedCopiesNamesTheFile() throws IOException {
        write(disk, FIRST);
        disk.flipBit("node", 100);
        disk.flipBit("node", SLOT_BITS + 100);
        String message = assertThrows(CorruptNodeFileException.class, () -> NodeFile.open(disk))
                .getMessage();
        assertTrue(
                message.startsWith(
                        "both copies of the file node, which holds this node's identity and vote, are damaged"),
                message);
    }

    /** A disk whose first reads fail. */
    private Disk diskWithFailingReads(int[] failures) {
        return proxy(
                Disk.class,
                disk,
                (method, result) -> result instanceof Disk.File file
                        ? proxy(Disk.File.class, file, (called, read) -> {
                            if (called.equals("read") && failures[0]-- > 0) {
                                throw new IOException("Input/output error");
                            }
                            return read;
                        })
                        : result);
    }

    private interface ResultInterceptor {
        Object of(String method, Object result) throws IOException;
    }

    private static <T> T proxy(Class<T> type, T real, ResultInterceptor change) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> {
                    method.setAccessible(true);
                    return change.of(method.getName(), method.invoke(real, arguments));
                }));
    }

    @Test
    void readErrorsAreNotReportedAsDamage() throws IOException {
        write(disk, FIRST);
        Disk fails = diskWithFailingReads(new int[] {Integer.MAX_VALUE});
        IOException thrown = assertThrows(IOException.class, () -> NodeFile.open(fails));
        assertEquals("Input/output error", thrown.getMessage());
        try (NodeFile file =
                NodeFile.open(diskWithFailingReads(new int[] {8}))) { // each of the copies is tried four times
            assertEquals(FIRST, file.record());
        }
    }

    @Test
    void fileWithForeignContentIsReportedAsDamaged() {
        disk.put("node", new byte[] {1, 2, 3});
        assertThrows(CorruptNodeFileException.class, () -> NodeFile.open(disk));
    }

    @Test
    void emptyFileCountsAsNoRecord() throws IOException {
        disk.put("node", new byte[0]);
        assertNull(read(disk));
    }

    @Test
    void emptyFileAcceptsANewRecord() throws IOException {
        disk.put("node", new byte[0]);
        write(disk, FIRST);
        assertEquals(FIRST, read(disk));
    }

    @Test
    void newerFormatIsRefusedWithItsNumberInTheError() throws IOException {
        write(disk, FIRST);
        byte[] content = disk.content("node");
        ByteBuffer slot = ByteBuffer.wrap(content).putInt(8, 5);
        CRC32C checksum = new CRC32C();
        checksum.update(content, 0, NodeFileSlot.SIZE - 4);
        slot.putInt(NodeFileSlot.SIZE - 4, (int) checksum.getValue());
        disk.put("node", content);
        String message =
                assertThrows(IOException.class, () -> NodeFile.open(disk)).getMessage();
        assertEquals("the file node has format 5; this version of Huck reads 3 and 4", message);
    }

    @Test
    void formatRisesWithTheFirstGroupAndStays() throws IOException {
        write(disk, FIRST);
        assertEquals(3, ByteBuffer.wrap(disk.content("node")).getInt(8));
        try (NodeFile file = NodeFile.open(disk)) {
            assertFalse(file.hasGroups());
            file.markGroups();
            file.write(FIRST);
        }
        write(disk, SECOND);
        ByteBuffer slots = ByteBuffer.wrap(disk.content("node"));
        assertEquals(4, slots.getInt(8));
        assertEquals(4, slots.getInt(NodeFileSlot.SIZE + 8));
        try (NodeFile file = NodeFile.open(disk)) {
            assertTrue(file.hasGroups());
            assertEquals(SECOND, file.record());
        }
    }

    /** Any change of this layout makes the directories of older versions unreadable. */
    @Test
    void layoutOfSlotIsPinned() {
        byte[] slot = new NodeFileSlot(7, FIRST.withSeen(Map.of()), false).encode();
        assertEquals(
                "4855434b4e4f4445" + "00000003" + "0000000000000007" // magic, format, sequence
                        + "000000000000000b" + "fffffffffffffff4" // cluster, store
                        + "000000000000000d" + "fffffffffffffff2" // term, vote
                        + "000000000000000f" + "0000000000000010" // incarnation, run
                        + "7fffffffffffffff" // trusted
                        + "01" + "01" + "01" // marks, loss, durability
                        + "0009" + "7ac3bc726963682d31" // node id
                        + "000e" + "3132372e302e302e313a37343831" // address
                        + "0006" + "612d626f6f74" // boot id
                        + "00", // no incarnations of other nodes
                HexFormat.of().formatHex(slot, 0, 115));
    }

    @Test
    void writeAfterAFailedOneIsRefused() throws IOException {
        NodeFile file = NodeFile.open(disk);
        file.write(FIRST);
        disk.failAt(1);
        assertThrows(IOException.class, () -> file.write(SECOND));
        String message =
                assertThrows(IOException.class, () -> file.write(SECOND)).getMessage();
        assertEquals("an earlier write to the file node failed, so no more writes are accepted", message);
    }

    @Test
    void failedWriteLeavesTheRecordInMemoryUnchanged() throws IOException {
        NodeFile file = NodeFile.open(disk);
        file.write(FIRST);
        disk.failAt(0);
        assertThrows(IOException.class, () -> file.write(SECOND));
        assertEquals(FIRST, file.record());
    }

    @Test
    void recordThatReachedOnlyOneCopyCountsAsTheNewest() throws IOException {
        writeOneCopyOnly();
        assertEquals(SECOND, read(disk));
    }

    private void writeOneCopyOnly() throws IOException {
        write(disk, FIRST);
        try (NodeFile file = NodeFile.open(disk)) {
            disk.failAt(2);
            assertThrows(IOException.class, () -> file.write(SECOND));
        }
    }

    @Test
    void outdatedCopyIsUpdatedOnOpen() throws IOException {
        writeOneCopyOnly();
        read(disk);
        disk.flipBit("node", 100);
        assertEquals(SECOND, read(disk));
    }

    @Test
    void textFieldsOfMaximumLengthFitIntoASlot() throws IOException {
        String longest = "x".repeat(NodeRecord.MAX_TEXT);
        NodeRecord record = new NodeRecord(
                1,
                longest,
                2,
                longest,
                new HardState(1, 2),
                new DataDirectoryIncarnation(3, Long.MIN_VALUE),
                true,
                true,
                true,
                DataLossCause.NONE,
                NodeRecord.ALL,
                longest,
                Durability.LOW,
                Map.of());
        write(disk, record);
        assertEquals(record, read(disk));
    }

    @Test
    void maximumNumberOfIncarnationsFitsBesideTheLongestTextFields() throws IOException {
        String longest = "x".repeat(NodeRecord.MAX_TEXT);
        Map<Long, DataDirectoryIncarnation> seen = new java.util.TreeMap<>();
        for (long store = 1; store <= NodeRecord.MAX_SEEN; store++) {
            seen.put(-store, new DataDirectoryIncarnation(store, Long.MIN_VALUE + store));
        }
        NodeRecord record = new NodeRecord(
                        1,
                        longest,
                        2,
                        longest,
                        new HardState(1, 2),
                        new DataDirectoryIncarnation(3, Long.MIN_VALUE),
                        true,
                        true,
                        true,
                        DataLossCause.NONE,
                        NodeRecord.ALL,
                        longest,
                        Durability.LOW,
                        Map.of())
                .withSeen(seen);
        write(disk, record);
        assertEquals(record, read(disk));
    }

    @Test
    void textFieldBeyondTheMaximumLengthIsRefused() {
        String longer = "x".repeat(NodeRecord.MAX_TEXT + 1);
        assertThrows(IllegalArgumentException.class, () -> FIRST.withAddress(longer));
    }

    static NodeRecord read(PowerLossDisk from) throws IOException {
        try (NodeFile file = NodeFile.open(from)) {
            return file.record();
        }
    }

    static void write(PowerLossDisk to, NodeRecord record) throws IOException {
        try (NodeFile file = NodeFile.open(to)) {
            file.write(record);
        }
    }
}
