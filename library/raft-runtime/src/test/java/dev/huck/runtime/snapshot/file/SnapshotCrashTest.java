package dev.huck.runtime.snapshot.file;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.runtime.snapshot.file.SnapshotStore.ChunkReceipt;
import dev.huck.runtime.snapshot.file.SnapshotStore.SnapshotInfo;
import dev.huck.runtime.testing.PowerLossDisk;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests a power loss or process kill at every disk operation of saving or receiving a snapshot, each with many random
 * choices of which unsynced data survives.
 */
class SnapshotCrashTest {
    private static final int SEEDS = 20;
    private static final int COUNT = 9_000; // This count makes the snapshot a little larger than one block.

    @FunctionalInterface
    private interface SnapshotOperation {
        void on(SnapshotStore files) throws IOException;
    }

    @Test
    void powerCutInTheFirstSaveLeavesNothingOrTheSnapshot() throws IOException {
        int changes = 0;
        for (boolean through = false; !through; changes++) {
            for (int seed = 0; seed < SEEDS; seed++) {
                PowerLossDisk disk = new PowerLossDisk(seed);
                SnapshotStore files = SnapshotStore.open(disk, SnapshotFixtures.KEPT);
                disk.losePowerAt(changes);
                boolean returned = succeeds(files, SnapshotCrashTest::save30);
                through = !disk.hasFailed();
                SnapshotStore after = SnapshotStore.open(disk.afterPowerCut(), SnapshotFixtures.KEPT);
                assertTrue(
                        after.newest() == null
                                ? !returned
                                : describeNewest(after).equals("30+8999"),
                        "change " + changes);
            }
        }
        assertTrue(changes > 8, "the power went at " + changes + " places only");
    }

    @Test
    void powerCutInALaterSaveLeavesTheOldOrTheNewSnapshot() throws IOException {
        assertSurvivesPowerCutDuring(SnapshotCrashTest::save30);
    }

    @Test
    void powerCutWhileReceivingLeavesTheOldOrTheNewSnapshot() throws IOException {
        byte[] sent = SnapshotFixtures.file(30, COUNT);
        assertSurvivesPowerCutDuring(files -> receive30(files, sent));
    }

    private static void assertSurvivesPowerCutDuring(SnapshotOperation attempt) throws IOException {
        int changes = 0;
        for (boolean through = false; !through; changes++) {
            for (int seed = 0; seed < SEEDS; seed++) {
                PowerLossDisk disk = new PowerLossDisk(seed);
                SnapshotStore files = storeWithTwoSnapshots(disk);
                disk.losePowerAt(changes);
                boolean returned = succeeds(files, attempt);
                String found = describeNewest(SnapshotStore.open(disk.afterPowerCut(), SnapshotFixtures.KEPT));
                assertTrue(
                        found.equals("30+8999") || (found.equals("20+8999") && !returned),
                        "change " + changes + " left " + found);
                through = !disk.hasFailed();
            }
        }
        assertTrue(changes > 8, "the power went at " + changes + " places only");
    }

    @Test
    void failedDiskOperationDuringASaveLeavesTheOldOrTheNewSnapshot() throws IOException {
        boolean through = false;
        for (int change = 0; !through; change++) {
            PowerLossDisk disk = new PowerLossDisk(change);
            SnapshotStore files = storeWithTwoSnapshots(disk);
            disk.failAt(change);
            boolean returned = succeeds(files, SnapshotCrashTest::save30);
            assertEquals(returned ? "30+8999" : "20+8999", describeNewest(files), "change " + change);
            through = !disk.hasFailed();
        }
    }

    @Test
    void snapshotFoundAfterAKilledSaveSurvivesAPowerCut() throws IOException {
        boolean through = false;
        for (int change = 0; !through; change++) {
            for (int seed = 0; seed < SEEDS; seed++) {
                PowerLossDisk disk = new PowerLossDisk(seed);
                SnapshotStore files = storeWithTwoSnapshots(disk);
                disk.losePowerAt(change);
                succeeds(files, SnapshotCrashTest::save30);
                through = !disk.hasFailed();
                String reported = describeNewest(SnapshotStore.open(disk.afterKill(), SnapshotFixtures.KEPT));
                String found = describeNewest(SnapshotStore.open(disk.afterPowerCut(), SnapshotFixtures.KEPT));
                assertEquals(reported, found, "change " + change);
            }
        }
    }

    @Test
    void snapshotFoundAfterAFailedSyncOfItsNameSurvivesAPowerCut() throws IOException {
        boolean through = false;
        int seen = 0;
        for (int change = 0; !through; change++) {
            PowerLossDisk disk = new PowerLossDisk(change);
            SnapshotStore files = storeWithTwoSnapshots(disk);
            disk.failAt(change);
            through = succeeds(files, SnapshotCrashTest::save30);
            String reported = describeNewest(SnapshotStore.open(disk.afterKill(), SnapshotFixtures.KEPT));
            seen += reported.equals("30+8999") ? 1 : 0;
            for (int seed = 0; seed < SEEDS; seed++) {
                String found = describeNewest(SnapshotStore.open(disk.afterPowerCut(), SnapshotFixtures.KEPT));
                assertEquals(reported, found, "change " + change);
            }
        }
        assertTrue(seen > 1, "no name that could not be synced was seen");
    }

    @Test
    void crashDuringStartupLosesNoSnapshot() throws IOException {
        int changes = 0;
        for (boolean through = false; !through; changes++) {
            for (int seed = 0; seed < SEEDS; seed++) {
                PowerLossDisk disk = new PowerLossDisk(seed);
                storeWithTwoSnapshots(disk);
                disk.losePowerAt(changes);
                opens(disk);
                through = !disk.hasFailed();
                SnapshotStore after = SnapshotStore.open(
                        seed % 2 == 0 ? disk.afterPowerCut() : disk.afterKill(), SnapshotFixtures.KEPT);
                assertEquals(List.of(20L, 10L), SnapshotFixtures.indexes(after), "change " + changes);
                assertEquals("20+8999", describeNewest(after), "change " + changes);
            }
        }
        assertTrue(changes > 5, "it was cut short at " + changes + " places only");
    }

    private static void opens(PowerLossDisk disk) {
        try {
            SnapshotStore.open(disk, SnapshotFixtures.KEPT);
        } catch (IOException e) {
            assertTrue(disk.hasFailed(), e.toString());
        }
    }

    private static SnapshotStore storeWithTwoSnapshots(PowerLossDisk disk) throws IOException {
        SnapshotStore files = SnapshotStore.open(disk, SnapshotFixtures.KEPT);
        SnapshotFixtures.save(files, 10, COUNT);
        SnapshotFixtures.save(files, 20, COUNT);
        return files;
    }

    private static void save30(SnapshotStore files) throws IOException {
        SnapshotFixtures.save(files, 30, COUNT);
    }

    private static void receive30(SnapshotStore files, byte[] sent) throws IOException {
        ChunkReceipt received = new ChunkReceipt(0, null);
        while (received.published() == null) {
            int from = (int) received.next();
            byte[] piece = Arrays.copyOfRange(sent, from, Math.min(sent.length, from + 30_000));
            received = files.receive(SnapshotFixtures.at(30), sent.length, from, piece);
        }
    }

    private static boolean succeeds(SnapshotStore files, SnapshotOperation attempt) {
        try {
            attempt.on(files);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private static String describeNewest(SnapshotStore files) throws IOException {
        SnapshotInfo newest = files.newest();
        return newest == null ? "nothing" : SnapshotFixtures.restored(files, newest);
    }
}
