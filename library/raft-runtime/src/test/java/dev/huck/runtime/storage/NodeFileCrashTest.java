package dev.huck.runtime.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.runtime.testing.PowerLossDisk;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests a power loss or process kill at every disk operation of a write to the node file, each with many random choices
 * of which unsynced data survives.
 */
class NodeFileCrashTest {
    private static final int SEEDS = 200;

    @Test
    void powerCutInTheFirstWriteLeavesNoRecordOrTheCompleteRecord() throws IOException {
        int changes = 0;
        for (boolean through = false; !through; changes++) {
            for (int seed = 0; seed < SEEDS; seed++) {
                PowerLossDisk disk = new PowerLossDisk(seed);
                disk.losePowerAt(changes);
                boolean written = tryToWrite(disk, NodeFileTest.FIRST);
                NodeRecord found = NodeFileTest.read(disk.afterPowerCut());
                assertTrue(found == null ? !written : found.equals(NodeFileTest.FIRST), "change " + changes);
                through = !disk.hasFailed();
            }
        }
        assertTrue(changes > 5, "the power went at " + changes + " places only");
    }

    @Test
    void powerCutInALaterWriteLeavesTheOldOrTheNewRecord() throws IOException {
        int changes = 0;
        for (boolean through = false; !through; changes++) {
            for (int seed = 0; seed < SEEDS; seed++) {
                PowerLossDisk disk = new PowerLossDisk(seed);
                NodeFileTest.write(disk, NodeFileTest.FIRST);
                disk.losePowerAt(changes);
                boolean written = tryToWrite(disk, NodeFileTest.SECOND);
                NodeRecord found = NodeFileTest.read(disk.afterPowerCut());
                assertTrue(allowed(written).contains(found), "change " + changes + " left " + found);
                through = !disk.hasFailed();
            }
        }
        assertTrue(changes > 4, "the power went at " + changes + " places only");
    }

    @Test
    void powerCutFollowedByCorruptionOfEitherCopyLosesNoWrittenRecord() throws IOException {
        for (int seed = 0; seed < SEEDS; seed++) {
            PowerLossDisk disk = new PowerLossDisk(seed);
            NodeFileTest.write(disk, NodeFileTest.FIRST);
            NodeFileTest.write(disk, NodeFileTest.SECOND);
            PowerLossDisk after = disk.afterPowerCut();
            after.flipBit("node", seed % 2 * NodeFileSlot.SIZE * 8 + 1000);
            assertEquals(NodeFileTest.SECOND, NodeFileTest.read(after));
        }
    }

    @Test
    void recordReadAfterAKilledWriteSurvivesAPowerCut() throws IOException {
        boolean through = false;
        for (int change = 0; !through; change++) {
            for (int seed = 0; seed < SEEDS; seed++) {
                PowerLossDisk disk = new PowerLossDisk(seed);
                NodeFileTest.write(disk, NodeFileTest.FIRST);
                disk.losePowerAt(change);
                tryToWrite(disk, NodeFileTest.SECOND);
                through = !disk.hasFailed();
                NodeRecord reported = NodeFileTest.read(disk.afterKill());
                assertEquals(reported, NodeFileTest.read(disk.afterPowerCut()), "change " + change);
            }
        }
    }

    @Test
    void identityReadAfterAKilledFirstWriteSurvivesAPowerCut() throws IOException {
        boolean through = false;
        for (int change = 0; !through; change++) {
            for (int seed = 0; seed < SEEDS; seed++) {
                PowerLossDisk disk = new PowerLossDisk(seed);
                disk.losePowerAt(change);
                tryToWrite(disk, NodeFileTest.FIRST);
                through = !disk.hasFailed();
                NodeRecord reported = NodeFileTest.read(disk.afterKill());
                assertEquals(reported, NodeFileTest.read(disk.afterPowerCut()), "change " + change);
            }
        }
    }

    private static List<NodeRecord> allowed(boolean written) {
        return written ? List.of(NodeFileTest.SECOND) : Arrays.asList(NodeFileTest.FIRST, NodeFileTest.SECOND);
    }

    private static boolean tryToWrite(PowerLossDisk disk, NodeRecord record) {
        try {
            NodeFileTest.write(disk, record);
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
