package dev.huck.runtime.storage;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.runtime.storage.BootstrapVoteFile.BootstrapVote;
import dev.huck.runtime.testing.PowerLossDisk;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests that a node's bootstrap decision survives any crash or power loss. */
class BootstrapVoteFileTest {
    private static final long STORE = 7;
    private static final int SEEDS = 20;
    private static final BootstrapVote FIRST = BootstrapVote.promise(5, "zürich at a:1");
    private static final BootstrapVote SECOND = BootstrapVote.promise(3, "b");

    /** Returns the store id of the node that the stored decision waits for; 0 for none. */
    private static long promised(PowerLossDisk disk) throws IOException {
        BootstrapVote found = new BootstrapVoteFile(disk, STORE).read();
        return found == null ? 0 : found.promisedTo();
    }

    private static boolean tryToWrite(PowerLossDisk disk, BootstrapVote pledge) {
        try {
            new BootstrapVoteFile(disk, STORE).write(pledge);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    @Test
    void bootstrapVoteReadsBackAsItWasWritten() throws IOException {
        PowerLossDisk disk = new PowerLossDisk(1);
        BootstrapVoteFile file = new BootstrapVoteFile(disk, STORE);
        assertNull(file.read());
        file.write(FIRST);
        assertEquals(FIRST.name(), read(file).name());
        file.write(BootstrapVote.createCluster(11, new byte[] {1, 2, 3}));
        assertTrue(read(file).createsCluster());
        assertEquals(11, read(file).cluster());
        assertArrayEquals(new byte[] {1, 2, 3}, read(file).first());
        assertNull(new BootstrapVoteFile(disk, STORE + 1).read(), "that of another identity");
        file.delete();
        assertNull(file.read());
    }

    private static BootstrapVote read(BootstrapVoteFile file) throws IOException {
        @Nullable BootstrapVote found = file.read();
        if (found == null) {
            throw new AssertionError("there is no pledge");
        }
        return found;
    }

    @Test
    void powerCutDuringAWriteLeavesTheOldOrTheNewVote() throws IOException {
        boolean through = false;
        int changes = 0;
        for (; !through; changes++) {
            for (int seed = 0; seed < SEEDS; seed++) {
                PowerLossDisk disk = new PowerLossDisk(seed);
                new BootstrapVoteFile(disk, STORE).write(FIRST);
                disk.losePowerAt(changes);
                boolean written = tryToWrite(disk, SECOND);
                through = !disk.hasFailed();
                long after = promised(disk.afterPowerCut());
                assertTrue(
                        after == SECOND.promisedTo() || (!written && after == FIRST.promisedTo()),
                        "change " + changes + " left " + after);
            }
        }
        assertTrue(changes > 4, "the power went at " + changes + " places only");
    }

    @Test
    void voteReadAfterAKilledWriteSurvivesAPowerCut() throws IOException {
        boolean through = false;
        for (int change = 0; !through; change++) {
            for (int seed = 0; seed < SEEDS; seed++) {
                PowerLossDisk disk = new PowerLossDisk(seed);
                disk.losePowerAt(change);
                tryToWrite(disk, FIRST);
                through = !disk.hasFailed();
                PowerLossDisk restarted = disk.afterKill();
                assertEquals(promised(restarted), promised(restarted.afterPowerCut()), "change " + change);
            }
        }
    }

    @Test
    void damagedVoteFileFailsWithAdviceToEmptyTheDirectory() throws IOException {
        PowerLossDisk disk = new PowerLossDisk(1);
        BootstrapVoteFile file = new BootstrapVoteFile(disk, STORE);
        file.write(FIRST);
        disk.flipBit("pledge", 100);
        IOException refused = assertThrows(IOException.class, file::read);
        assertTrue(refused.getMessage().contains("empty its directory"), refused.getMessage());
    }
}
