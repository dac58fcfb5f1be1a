package dev.huck.runtime.snapshot.file;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.snapshot.file.SnapshotStore.ChunkReceipt;
import dev.huck.runtime.snapshot.file.SnapshotStore.SnapshotChunk;
import dev.huck.runtime.snapshot.file.SnapshotStore.SnapshotInfo;
import dev.huck.runtime.testing.PowerLossDisk;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SnapshotTransferTest {
    private static final int CHUNK_BYTES = 50_000;
    private static final LogPosition AT = SnapshotFixtures.at(150);

    private final PowerLossDisk disk = new PowerLossDisk(1);
    private SnapshotStore files;
    private byte[] whole;

    @BeforeEach
    void open() throws IOException {
        files = SnapshotStore.open(disk, SnapshotFixtures.KEPT);
        whole = SnapshotFixtures.file(150, SnapshotFixtures.MANY);
    }

    // ---- reading chunks to send

    @Test
    void withoutASnapshotThereIsNothingToSend() throws IOException {
        assertNull(files.read(LogPosition.START, 0, CHUNK_BYTES));
    }

    @Test
    void chunksAddUpToTheSnapshotFile() throws IOException {
        SnapshotInfo info = SnapshotFixtures.save(files, 150, SnapshotFixtures.MANY);
        ByteArrayOutputStream got = new ByteArrayOutputStream();
        while (got.size() < info.length()) {
            SnapshotChunk chunk = files.read(AT, got.size(), CHUNK_BYTES);
            assertEquals(got.size(), chunk.offset());
            got.writeBytes(chunk.bytes());
        }
        assertArrayEquals(whole, got.toByteArray());
    }

    @Test
    void newTransferStartsAtTheBeginningOfTheNewestSnapshot() throws IOException {
        SnapshotFixtures.save(files, 99, 1);
        SnapshotInfo newest = SnapshotFixtures.save(files, 150, 1);
        SnapshotChunk chunk = files.read(LogPosition.START, 17, CHUNK_BYTES);
        assertEquals(newest + " 0", chunk.info() + " " + chunk.offset());
    }

    @Test
    void transferOfADeletedSnapshotRestartsWithTheNewest() throws IOException {
        SnapshotInfo newest = SnapshotFixtures.save(files, 150, 1);
        SnapshotChunk chunk = files.read(SnapshotFixtures.at(99), 17, CHUNK_BYTES);
        assertEquals(newest + " 0", chunk.info() + " " + chunk.offset());
    }

    @Test
    void transferOfAnOlderSnapshotContinuesWhileItExists() throws IOException {
        SnapshotInfo older = SnapshotFixtures.save(files, 99, 1);
        SnapshotFixtures.save(files, 150, 1);
        SnapshotChunk chunk = files.read(SnapshotFixtures.at(99), 17, CHUNK_BYTES);
        assertEquals(older + " 17", chunk.info() + " " + chunk.offset());
    }

    @Test
    void offsetOutsideTheFileRestartsAtTheBeginning() throws IOException {
        SnapshotInfo info = SnapshotFixtures.save(files, 150, 1);
        assertEquals(0, files.read(AT, info.length(), CHUNK_BYTES).offset());
    }

    @Test
    void damagedFileIsDetectedBeforeItsFirstChunkIsSent() throws IOException {
        SnapshotInfo info = SnapshotFixtures.save(files, 150, SnapshotFixtures.MANY);
        disk.flipBit(info.name(), (int) info.length() * 8 - 1);
        assertThrows(CorruptSnapshotException.class, () -> files.read(AT, 0, CHUNK_BYTES));
    }

    @Test
    void previousSnapshotIsSentAfterTheNewestTurnsOutDamaged() throws IOException {
        SnapshotInfo before = SnapshotFixtures.save(files, 99, 1);
        SnapshotInfo info = SnapshotFixtures.save(files, 150, 1);
        disk.flipBit(info.name(), (int) info.length() * 8 - 1);
        assertThrows(CorruptSnapshotException.class, () -> files.read(AT, 0, CHUNK_BYTES));
        assertEquals(before, files.read(AT, 0, CHUNK_BYTES).info());
    }

    @Test
    void fileThatHasBecomeShorterIsDamaged() throws IOException {
        SnapshotInfo info = SnapshotFixtures.save(files, 150, SnapshotFixtures.MANY);
        disk.put(info.name(), Arrays.copyOf(whole, 100_000));
        assertThrows(CorruptSnapshotException.class, () -> files.read(AT, 99_999, CHUNK_BYTES));
    }

    // ---- receiving chunks

    @Test
    void receivedSnapshotIsRestored() throws IOException {
        ChunkReceipt last = receiveAll(AT, whole);
        assertEquals("150+19999", SnapshotFixtures.restored(files, last.published()));
    }

    @Test
    void receivedSnapshotHasTheSameInfoAsOnTheSender() throws IOException {
        SnapshotInfo sent =
                SnapshotFixtures.save(SnapshotStore.open(new PowerLossDisk(2), 1), 150, SnapshotFixtures.MANY);
        assertEquals(new ChunkReceipt(whole.length, sent), receiveAll(AT, whole));
    }

    @Test
    void receivingAChunkReturnsTheNextOffset() throws IOException {
        assertEquals(new ChunkReceipt(CHUNK_BYTES, null), receive(AT, whole, 0));
    }

    @Test
    void duplicateChunkIsIgnored() throws IOException {
        receive(AT, whole, 0);
        receive(AT, whole, CHUNK_BYTES);
        assertEquals(new ChunkReceipt(2 * CHUNK_BYTES, null), receive(AT, whole, CHUNK_BYTES));
    }

    @Test
    void chunkThatLeavesAGapIsIgnored() throws IOException {
        receive(AT, whole, 0);
        assertEquals(new ChunkReceipt(CHUNK_BYTES, null), receive(AT, whole, 2 * CHUNK_BYTES));
    }

    @Test
    void receiverWithoutATransferAsksForTheFirstChunk() throws IOException {
        assertEquals(new ChunkReceipt(0, null), receive(AT, whole, CHUNK_BYTES));
    }

    @Test
    void reorderedAndRepeatedChunksStillCompleteTheFile() throws IOException {
        for (int offset :
                new int[] {0, 0, 2 * CHUNK_BYTES, CHUNK_BYTES, 0, 3 * CHUNK_BYTES, 2 * CHUNK_BYTES, CHUNK_BYTES}) {
            receive(AT, whole, offset);
        }
        assertEquals(AT, receive(AT, whole, 3 * CHUNK_BYTES).published().position());
    }

    @Test
    void firstChunkOfAnotherSnapshotStartsANewTransfer() throws IOException {
        receive(AT, whole, 0);
        byte[] other = SnapshotFixtures.file(160, SnapshotFixtures.MANY);
        assertEquals(
                "160+19999",
                SnapshotFixtures.restored(
                        files, receiveAll(SnapshotFixtures.at(160), other).published()));
    }

    @Test
    void laterChunkOfAnotherSnapshotDoesNotDisturbTheTransfer() throws IOException {
        receive(AT, whole, 0);
        byte[] other = SnapshotFixtures.file(160, SnapshotFixtures.MANY);
        assertEquals(new ChunkReceipt(0, null), receive(SnapshotFixtures.at(160), other, CHUNK_BYTES));
        assertEquals(new ChunkReceipt(2 * CHUNK_BYTES, null), receive(AT, whole, CHUNK_BYTES));
    }

    @Test
    void fileOfAnotherLengthIsAnotherSnapshot() throws IOException {
        receive(AT, whole, 0);
        byte[] other = SnapshotFixtures.file(150, SnapshotFixtures.MANY + 1);
        assertEquals(new ChunkReceipt(0, null), receive(AT, other, CHUNK_BYTES));
    }

    @Test
    void repeatedLastChunkReturnsThePublishedSnapshotAgain() throws IOException {
        ChunkReceipt last = receiveAll(AT, whole);
        assertEquals(last, receive(AT, whole, 3 * CHUNK_BYTES));
    }

    @Test
    void damagedSnapshotIsRequestedAgainFromItsBeginning() throws IOException {
        whole[100_000] ^= 1;
        assertEquals(new ChunkReceipt(0, null), receiveAll(AT, whole));
    }

    @Test
    void damagedSnapshotLeavesNoFile() throws IOException {
        whole[100_000] ^= 1;
        receiveAll(AT, whole);
        assertEquals(List.of(), disk.list("snapshots"));
    }

    @Test
    void intactSnapshotIsReceivedAfterADamagedOne() throws IOException {
        byte[] damaged = whole.clone();
        damaged[100_000] ^= 1;
        receiveAll(AT, damaged);
        assertEquals(AT, receiveAll(AT, whole).published().position());
    }

    /**
     * Two leaders' snapshots of the same position may hold the same state in a different order, so a mix of both is
     * invalid.
     */
    @Test
    void mixOfChunksFromTwoLeadersSnapshotsIsRejected() throws IOException {
        PowerLossDisk others = new PowerLossDisk(3);
        SnapshotInfo other = SnapshotStore.open(others, 1)
                .save(
                        AT,
                        SnapshotFixtures.CONFIGURATION,
                        SnapshotFixtures.stamp(150),
                        0,
                        NumberSequenceMachine.snapshot(7_000, SnapshotFixtures.MANY));
        byte[] otherFile = others.content(other.name());
        int block = 65536 + 8;
        byte[] mixed = whole.clone();
        // From the second block on, the bytes come from the other file; each file is valid on its own.
        int from = headerLength() + block;
        System.arraycopy(otherFile, from, mixed, from, mixed.length - from);
        assertEquals(new ChunkReceipt(0, null), receiveAll(AT, mixed));
    }

    private int headerLength() {
        return 40 + ByteBuffer.wrap(whole).getInt(12) + 4;
    }

    @Test
    void snapshotWithAnotherPositionThanAnnouncedIsRefused() throws IOException {
        assertEquals(new ChunkReceipt(0, null), receiveAll(SnapshotFixtures.at(160), whole));
    }

    @Test
    void chunkLongerThanTheAnnouncedLengthIsRefused() throws IOException {
        assertEquals(new ChunkReceipt(0, null), files.receive(AT, 10, 0, new byte[11]));
    }

    @Test
    void snapshotOfLengthZeroIsRefused() throws IOException {
        assertEquals(new ChunkReceipt(0, null), files.receive(AT, 0, 0, new byte[0]));
    }

    @Test
    void announcedLengthIsNotPreallocatedOnDisk() throws IOException {
        files.receive(AT, Long.MAX_VALUE, 0, new byte[10]);
        assertEquals(10, disk.content("snapshots/receive.tmp").length);
    }

    @Test
    void failedWriteOfAChunkDiscardsThePartialSnapshot() throws IOException {
        receive(AT, whole, 0);
        disk.failAt(0);
        assertThrows(IOException.class, () -> receive(AT, whole, CHUNK_BYTES));
        assertEquals(new ChunkReceipt(0, null), receive(AT, whole, CHUNK_BYTES));
    }

    @Test
    void temporaryFileIsClosedWhicheverDiskOperationFails() throws IOException {
        int failures = 0;
        for (boolean through = false; !through; failures++) {
            PowerLossDisk failing = new PowerLossDisk(failures);
            files = SnapshotStore.open(failing, SnapshotFixtures.KEPT);
            failing.failAt(failures);
            try {
                receive(AT, whole, 0);
                through = true;
            } catch (IOException e) {
                assertEquals(0, failing.openFiles(), "change " + failures);
            }
        }
        assertTrue(failures > 4, "it failed at " + failures + " places only");
    }

    @Test
    void receivedSnapshotReplacesTheOldestSnapshot() throws IOException {
        SnapshotFixtures.save(files, 1, 1);
        SnapshotFixtures.save(files, 2, 1);
        receiveAll(AT, whole);
        assertEquals(List.of(150L, 2L), SnapshotFixtures.indexes(files));
    }

    @Test
    void closingDeletesAPartlyReceivedSnapshot() throws IOException {
        receive(AT, whole, 0);
        files.close();
        assertEquals(List.of(), disk.list("snapshots"));
    }

    private ChunkReceipt receiveAll(LogPosition position, byte[] file) throws IOException {
        ChunkReceipt received = new ChunkReceipt(0, null);
        for (int offset = 0; offset < file.length; offset += CHUNK_BYTES) {
            received = receive(position, file, offset);
        }
        return received;
    }

    private ChunkReceipt receive(LogPosition position, byte[] file, int offset) throws IOException {
        byte[] chunkBytes = Arrays.copyOfRange(file, offset, Math.min(file.length, offset + CHUNK_BYTES));
        return files.receive(position, file.length, offset, chunkBytes);
    }

    @Test
    void snapshotReceivedWhileItIsBeingSavedIsStoredOnce() throws IOException {
        files.save(AT, SnapshotFixtures.CONFIGURATION, 0, 0, out -> {
            for (int offset = 0; offset < whole.length; offset += CHUNK_BYTES) {
                receive(AT, whole, offset);
            }
            out.writeLong(AT.index());
        });
        assertEquals(List.of(AT.index()), SnapshotFixtures.indexes(files));
        assertEquals(whole.length, files.newest().length());
    }

    /**
     * If the name of a received snapshot can't be synced, a snapshot that is being saved meanwhile is not published
     * either.
     */
    @Test
    void saveInProgressFailsAfterAFailedSyncOfAnotherSnapshotsName() throws IOException {
        int refused = 0;
        for (int change = 0; change < 12; change++) {
            PowerLossDisk failing = new PowerLossDisk(change);
            SnapshotStore own = SnapshotStore.open(failing, SnapshotFixtures.KEPT);
            int trouble = change;
            boolean saved =
                    succeeds(() -> own.save(SnapshotFixtures.at(160), SnapshotFixtures.CONFIGURATION, 0, 0, out -> {
                        failing.failAt(trouble);
                        succeeds(() -> own.receive(AT, whole.length, 0, whole));
                        out.writeLong(160);
                    }));
            if (!succeeds(() -> SnapshotFixtures.save(own, 170, 1))) {
                refused++;
                assertFalse(saved, "change " + change);
            }
        }
        assertTrue(refused > 0, "no name failed to be synced");
    }

    private interface IoOperation {
        void run() throws IOException;
    }

    private static boolean succeeds(IoOperation attempt) {
        try {
            attempt.run();
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
