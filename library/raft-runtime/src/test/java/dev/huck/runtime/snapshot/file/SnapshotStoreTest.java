package dev.huck.runtime.snapshot.file;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.runtime.snapshot.file.SnapshotStore.SnapshotInfo;
import dev.huck.runtime.testing.PowerLossDisk;
import java.io.DataInput;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SnapshotStoreTest {
    private static final String NAME_OF_150 = "snapshots/0000000000000000002-0000000000000000150";

    private final PowerLossDisk disk = new PowerLossDisk(1);
    private SnapshotStore files;

    @BeforeEach
    void open() throws IOException {
        files = SnapshotStore.open(disk, SnapshotFixtures.KEPT);
    }

    @Test
    void newDirectoryHasNoSnapshot() {
        assertNull(files.newest());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 8191, 8192, SnapshotFixtures.MANY, 100_000})
    void savedStateIsRestored(int count) throws IOException {
        SnapshotInfo info = SnapshotFixtures.save(files, 150, count);
        assertEquals(count == 0 ? "empty" : "150+" + (count - 1), SnapshotFixtures.restored(files, info));
    }

    @Test
    void savedSnapshotHasTheSameInfoAfterReopening() throws IOException {
        SnapshotInfo saved = SnapshotFixtures.save(files, 150, 3);
        assertEquals(saved, SnapshotStore.open(disk, SnapshotFixtures.KEPT).newest());
    }

    @Test
    void snapshotInfoHasPositionConfigurationTimestampLengthAndDigest() throws IOException {
        SnapshotInfo expected = new SnapshotInfo(
                SnapshotFixtures.at(150),
                SnapshotFixtures.CONFIGURATION,
                SnapshotFixtures.stamp(150),
                SnapshotFixtures.file(150, 3).length,
                NAME_OF_150,
                SnapshotFixtures.digest(150),
                false);
        assertEquals(expected, SnapshotFixtures.save(files, 150, 3));
    }

    @Test
    void snapshotsAreListedNewestFirst() throws IOException {
        SnapshotFixtures.save(files, 99, 1);
        SnapshotFixtures.save(files, 100, 1);
        files = SnapshotStore.open(disk, SnapshotFixtures.KEPT);
        assertEquals(List.of(100L, 99L), SnapshotFixtures.indexes(files));
    }

    @Test
    void oldestSnapshotsAreDeletedWhenNewOnesAreSaved() throws IOException {
        for (long index = 1; index <= 5; index++) {
            SnapshotFixtures.save(files, index, 1);
        }
        assertEquals(List.of(5L, 4L), SnapshotFixtures.indexes(files));
        assertEquals(2, disk.list("snapshots").size());
    }

    @Test
    void snapshotThatIsBeingSentIsKeptUntilItIsNoLongerRead() throws IOException {
        SnapshotInfo sent = SnapshotFixtures.save(files, 1, 1);
        for (long index = 2; index <= 5; index++) {
            files.read(sent.position(), 1, 1);
            SnapshotFixtures.save(files, index, 1);
        }
        assertEquals(List.of(5L, 4L, 1L), SnapshotFixtures.indexes(files));
        SnapshotFixtures.save(files, 6, 1);
        assertEquals(List.of(6L, 5L), SnapshotFixtures.indexes(files));
    }

    @Test
    void stateThatIsSavedAlreadyIsNotWrittenAgain() throws IOException {
        SnapshotInfo first = SnapshotFixtures.save(files, 10, 1);
        assertSame(first, files.save(SnapshotFixtures.at(10), SnapshotFixtures.CONFIGURATION, 0, 0, out -> {
            throw new AssertionError("written");
        }));
    }

    @Test
    void snapshotWhoseWriterFailsIsNotPublished() throws IOException {
        SnapshotFixtures.save(files, 10, 1);
        IOException full = new IOException("no more");
        IOException thrown = assertThrows(
                IOException.class,
                () -> files.save(SnapshotFixtures.at(20), SnapshotFixtures.CONFIGURATION, 0, 0, out -> {
                    out.writeLong(1);
                    throw full;
                }));
        assertSame(full, thrown);
        assertEquals(List.of(10L), SnapshotFixtures.indexes(files));
    }

    @Test
    void snapshotWhoseWriterFailsLeavesNoFile() {
        assertThrows(
                IllegalStateException.class,
                () -> files.save(SnapshotFixtures.at(20), SnapshotFixtures.CONFIGURATION, 0, 0, out -> {
                    throw new IllegalStateException();
                }));
        assertEquals(List.of(), disk.list("snapshots"));
    }

    @Test
    void temporaryFilesFromACrashAreDeletedAtStartup() throws IOException {
        disk.put("snapshots/save.tmp", new byte[9]);
        disk.put("snapshots/receive.tmp", new byte[9]);
        files = SnapshotStore.open(disk, SnapshotFixtures.KEPT);
        assertEquals(List.of(), disk.list("snapshots"));
    }

    @Test
    void startupDeletesNoSnapshotHoweverManyThereAre() throws IOException {
        disk.put("snapshots/0000000000000000001-0000000000000000001", SnapshotFixtures.file(1, 1));
        disk.put("snapshots/0000000000000000001-0000000000000000002", SnapshotFixtures.file(2, 1));
        disk.put("snapshots/0000000000000000001-0000000000000000003", SnapshotFixtures.file(3, 1));
        files = SnapshotStore.open(disk, 1);
        assertEquals(List.of(3L, 2L, 1L), SnapshotFixtures.indexes(files));
    }

    @Test
    void everyFlippedBitIsDetectedBeforeTheStateMachineReadsIt() throws IOException {
        byte[] whole = SnapshotFixtures.file(150, 3);
        for (int bit = 0; bit < whole.length * 8; bit++) {
            PowerLossDisk damaged = new PowerLossDisk(bit);
            damaged.put(NAME_OF_150, whole);
            damaged.flipBit(NAME_OF_150, bit);
            SnapshotStore found = SnapshotStore.open(damaged, SnapshotFixtures.KEPT);
            SnapshotInfo info = found.newest();
            if (info != null) {
                NumberSequenceMachine machine = new NumberSequenceMachine();
                assertThrows(CorruptSnapshotException.class, () -> found.restore(info, machine::restore), "bit " + bit);
                // The state fits into one block, so the state machine has read all or none of it; the end marker is a
                // block of its own.
                assertTrue(List.of("empty", "150+2").contains(machine.toString()), "bit " + bit + ": " + machine);
            }
        }
    }

    @Test
    void truncationAtAnyOffsetIsDetected() throws IOException {
        byte[] whole = SnapshotFixtures.file(150, 3);
        for (int length = 0; length < whole.length; length++) {
            PowerLossDisk damaged = new PowerLossDisk(length);
            damaged.put(NAME_OF_150, Arrays.copyOf(whole, length));
            SnapshotStore found = SnapshotStore.open(damaged, SnapshotFixtures.KEPT);
            SnapshotInfo info = found.newest();
            if (info != null) {
                assertThrows(
                        CorruptSnapshotException.class,
                        () -> found.restore(info, new NumberSequenceMachine()::restore),
                        "length " + length);
            }
        }
    }

    @Test
    void damageIsReportedWithFileNameAndOffset() throws IOException {
        SnapshotInfo info = SnapshotFixtures.save(files, 150, SnapshotFixtures.MANY);
        disk.flipBit(info.name(), 100_000 * 8);
        String message = assertThrows(
                        CorruptSnapshotException.class, () -> files.restore(info, new NumberSequenceMachine()::restore))
                .getMessage();
        int second = (int) info.length() - 2 * 8 - 8 - (4 + 20_000 * 8 - 2 * 65536) - 65536;
        assertEquals(
                "snapshot file " + NAME_OF_150 + " is damaged: wrong checksum of the block at offset " + second,
                message);
    }

    @Test
    void bytesAfterTheEndCountAsDamage() throws IOException {
        byte[] whole = SnapshotFixtures.file(150, 3);
        disk.put(NAME_OF_150, Arrays.copyOf(whole, whole.length + 1));
        files = SnapshotStore.open(disk, SnapshotFixtures.KEPT);
        assertThrows(
                CorruptSnapshotException.class,
                () -> files.restore(files.newest(), new NumberSequenceMachine()::restore));
    }

    @Test
    void stateMachineThatReadsPastTheEndGetsEofException() throws IOException {
        SnapshotInfo info = SnapshotFixtures.save(files, 150, 3);
        assertThrows(EOFException.class, () -> files.restore(info, restoring(in -> in.readFully(new byte[100]))));
    }

    @Test
    void stateMachineMayLeavePartOfTheSnapshotUnread() throws IOException {
        SnapshotInfo info = SnapshotFixtures.save(files, 150, SnapshotFixtures.MANY);
        files.restore(info, restoring(in -> assertEquals(SnapshotFixtures.MANY, in.readInt())));
    }

    @Test
    void damageInThePartThatTheStateMachineLeavesUnreadIsDetected() throws IOException {
        SnapshotInfo info = SnapshotFixtures.save(files, 150, SnapshotFixtures.MANY);
        disk.flipBit(info.name(), 100_000 * 8);
        assertThrows(CorruptSnapshotException.class, () -> files.restore(info, restoring(DataInput::readInt)));
    }

    @Test
    void damageIsReportedEvenIfTheStateMachineWrapsTheException() throws IOException {
        SnapshotInfo info = SnapshotFixtures.save(files, 150, SnapshotFixtures.MANY);
        disk.flipBit(info.name(), 100_000 * 8);
        SnapshotStore.SnapshotRestorer wrapping = restoring(in -> {
            try {
                in.readFully(new byte[150_000]);
            } catch (IOException e) {
                throw new IllegalStateException("something is wrong", e);
            }
        });
        assertThrows(CorruptSnapshotException.class, () -> files.restore(info, wrapping));
    }

    @Test
    void exceptionFromTheStateMachineIsPropagatedUnchanged() throws IOException {
        SnapshotInfo info = SnapshotFixtures.save(files, 150, 3);
        IllegalStateException fault = new IllegalStateException();
        assertSame(
                fault,
                assertThrows(
                        IllegalStateException.class,
                        () -> files.restore(info, restoring(in -> {
                            throw fault;
                        }))));
    }

    @Test
    void discardingADamagedSnapshotMakesThePreviousOneTheNewest() throws IOException {
        SnapshotFixtures.save(files, 99, 3);
        SnapshotInfo newest = SnapshotFixtures.save(files, 150, 3);
        files.discardBad(newest);
        assertEquals("99+2", SnapshotFixtures.restored(files, files.newest()));
    }

    @Test
    void discardedSnapshotStaysDiscardedAfterAPowerCut() throws IOException {
        files.discardBad(SnapshotFixtures.save(files, 150, 3));
        files = SnapshotStore.open(disk.afterPowerCut(), SnapshotFixtures.KEPT);
        assertEquals(List.of(), SnapshotFixtures.indexes(files));
    }

    @Test
    void discardedStateCanBeSavedAgain() throws IOException {
        files.discardBad(SnapshotFixtures.save(files, 150, 3));
        assertEquals("150+2", SnapshotFixtures.restored(files, SnapshotFixtures.save(files, 150, 3)));
    }

    @Test
    void onlyTheLastDamagedFileIsKept() throws IOException {
        files.discardBad(SnapshotFixtures.save(files, 150, 3));
        files.discardBad(SnapshotFixtures.save(files, 160, 3));
        assertEquals(List.of("snapshots/0000000000000000002-0000000000000000160.bad"), disk.list("snapshots"));
    }

    @Test
    void fileWithADamagedHeaderIsSetAsideAtStartup() throws IOException {
        disk.put(NAME_OF_150, new byte[100]);
        files = SnapshotStore.open(disk, SnapshotFixtures.KEPT);
        assertEquals(List.of(NAME_OF_150 + ".bad"), disk.list("snapshots"));
    }

    @Test
    void fileWhoseNameDoesNotMatchItsHeaderIsSetAsideAtStartup() throws IOException {
        disk.put(NAME_OF_150, SnapshotFixtures.file(160, 3));
        files = SnapshotStore.open(disk, SnapshotFixtures.KEPT);
        assertNull(files.newest());
    }

    @Test
    void snapshotOfANewerFormatIsRefusedAndLeftUnchanged() throws IOException {
        byte[] whole = SnapshotFixtures.file(150, 3);
        ByteBuffer bytes = ByteBuffer.wrap(whole).putInt(8, 3);
        int header = 48 + bytes.getInt(12);
        CRC32C checksum = new CRC32C();
        checksum.update(whole, 0, header);
        bytes.putInt(header, (int) checksum.getValue());
        disk.put(NAME_OF_150, whole);
        String message = assertThrows(IOException.class, () -> SnapshotStore.open(disk, 1))
                .getMessage();
        assertEquals("snapshot file " + NAME_OF_150 + " has format 3; this version of Huck reads up to 2", message);
        assertEquals(List.of(NAME_OF_150), disk.list("snapshots"));
    }

    @Test
    void savesAreRefusedAfterAFailedSyncOfASnapshotsName() throws IOException {
        int nameSync = changesOfASave() - 2;
        disk.failAt(nameSync);
        assertThrows(IOException.class, () -> SnapshotFixtures.save(files, 150, 3));
        assertNull(files.newest());
        assertThrows(IOException.class, () -> SnapshotFixtures.save(files, 160, 3));
    }

    @Test
    void savesAreRefusedAfterAFailedSyncWhileSettingASnapshotAside() throws IOException {
        SnapshotInfo damaged = SnapshotFixtures.save(files, 150, 3);
        int nameSync = 1; // The name is synced by the disk operation that follows the rename.
        disk.failAt(nameSync);
        assertThrows(IOException.class, () -> files.discardBad(damaged));
        assertThrows(IOException.class, () -> SnapshotFixtures.save(files, 160, 3));
        assertNull(files.newest());
    }

    @Test
    void leftoverTemporaryNameOfAnExistingSnapshotIsDeletedAtStartup() throws IOException {
        SnapshotInfo saved = SnapshotFixtures.save(files, 150, 3);
        String twin = NAME_OF_150.replace("snapshots/", "snapshots/renew-");
        disk.put(twin, new byte[9]);
        disk.put("snapshots/renew-", new byte[9]);
        files = SnapshotStore.open(disk, SnapshotFixtures.KEPT);
        assertEquals(List.of(150L), SnapshotFixtures.indexes(files));
        assertEquals("150+2", SnapshotFixtures.restored(files, saved));
        assertFalse(disk.list("snapshots").contains(twin));
    }

    @Test
    void startupFailsIfTheSnapshotNamesCannotBeSynced() throws IOException {
        SnapshotFixtures.save(files, 150, 3);
        int nameSync = 2; // The name is synced after startup has renamed the snapshot to a temporary name and back.
        disk.failAt(nameSync);
        assertThrows(IOException.class, () -> SnapshotStore.open(disk, SnapshotFixtures.KEPT));
    }

    @Test
    void nextSaveSucceedsAfterAFailedSyncOfTheFileContent() throws IOException {
        int bytesSync = changesOfASave() - 4;
        disk.failAt(bytesSync);
        assertThrows(IOException.class, () -> SnapshotFixtures.save(files, 150, 3));
        assertEquals("150+2", SnapshotFixtures.restored(files, SnapshotFixtures.save(files, 150, 3)));
    }

    /**
     * Returns the number of disk operations in a save. The last four are: sync of the content, rename, sync of the
     * folder, sync of the folder's own name.
     */
    private static int changesOfASave() throws IOException {
        for (int change = 0; ; change++) {
            PowerLossDisk counting = new PowerLossDisk(1);
            SnapshotStore files = SnapshotStore.open(counting, SnapshotFixtures.KEPT);
            counting.losePowerAt(change);
            try {
                SnapshotFixtures.save(files, 150, 3);
                return change;
            } catch (IOException e) {
                assertEquals("the power goes", e.getMessage());
            }
        }
    }

    @Test
    void snapshotThatWasReplacedByNewerOnesCannotBeRestored() throws IOException {
        SnapshotInfo old = SnapshotFixtures.save(files, 1, 1);
        SnapshotFixtures.save(files, 2, 1);
        SnapshotFixtures.save(files, 3, 1);
        String message = assertThrows(IOException.class, () -> files.restore(old, new NumberSequenceMachine()::restore))
                .getMessage();
        assertEquals("snapshot file " + old.name() + " was replaced by a newer one", message);
    }

    @Test
    void restoreCompletesEvenIfItsFileIsDeletedMeanwhile() throws IOException {
        SnapshotInfo old = SnapshotFixtures.save(files, 1, SnapshotFixtures.MANY);
        NumberSequenceMachine machine = new NumberSequenceMachine();
        files.restore(old, restoring(in -> {
            SnapshotFixtures.save(files, 2, 1);
            SnapshotFixtures.save(files, 3, 1);
            machine.restore(in);
        }));
        assertEquals("1+19999", machine.toString());
    }

    private static SnapshotStore.SnapshotRestorer restoring(SnapshotStore.SnapshotRestorer how) {
        return how;
    }
}
