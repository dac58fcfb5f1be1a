package dev.huck.raft.core.storage;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.core.storage.PledgeFile.Pledge;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests that a node's bootstrap decision survives any crash or power loss. */
class PledgeFileTest {
    private static final long STORE = 7;
    private static final int LUCKS = 20;
    private static final Pledge FIRST = Pledge.promise(5, "zürich at a:1");
    private static final Pledge SECOND = Pledge.promise(3, "b");

    /** Returns the store id of the node that the stored decision waits for; 0 for none. */
    private static long promised(CrashDisk disk) throws IOException {
        Pledge found = new PledgeFile(disk, STORE).read();
        return found == null ? 0 : found.promisedTo();
    }

    private static boolean tryToWrite(CrashDisk disk, Pledge pledge) {
        try {
            new PledgeFile(disk, STORE).write(pledge);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    @Test
    void itReadsBackAsItWasWritten() throws IOException {
        CrashDisk disk = new CrashDisk(1);
        PledgeFile file = new PledgeFile(disk, STORE);
        assertNull(file.read());
        file.write(FIRST);
        assertEquals(FIRST.name(), read(file).name());
        file.write(Pledge.founding(11, new byte[] {1, 2, 3}));
        assertTrue(read(file).founds());
        assertEquals(11, read(file).cluster());
        assertArrayEquals(new byte[] {1, 2, 3}, read(file).first());
        assertNull(new PledgeFile(disk, STORE + 1).read(), "that of another identity");
        file.delete();
        assertNull(file.read());
    }

    private static Pledge read(PledgeFile file) throws IOException {
        @Nullable Pledge found = file.read();
        if (found == null) {
            throw new AssertionError("there is no pledge");
        }
        return found;
    }

    @Test
    void whatWasWrittenOrReadSurvivesAPowerCutAtAnyMoment() throws IOException {
        boolean through = false;
        int changes = 0;
        for (; !through; changes++) {
            for (int luck = 0; luck < LUCKS; luck++) {
                CrashDisk disk = new CrashDisk(luck);
                new PledgeFile(disk, STORE).write(FIRST);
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
    void whatAStartHasReadSurvivesAPowerCutThoughItsWriteWasKilled() throws IOException {
        boolean through = false;
        for (int change = 0; !through; change++) {
            for (int luck = 0; luck < LUCKS; luck++) {
                CrashDisk disk = new CrashDisk(luck);
                disk.losePowerAt(change);
                tryToWrite(disk, FIRST);
                through = !disk.hasFailed();
                CrashDisk restarted = disk.afterKill();
                assertEquals(promised(restarted), promised(restarted.afterPowerCut()), "change " + change);
            }
        }
    }

    @Test
    void aDamagedOneStopsTheStart() throws IOException {
        CrashDisk disk = new CrashDisk(1);
        PledgeFile file = new PledgeFile(disk, STORE);
        file.write(FIRST);
        disk.flipBit("pledge", 100);
        IOException refused = assertThrows(IOException.class, file::read);
        assertTrue(refused.getMessage().contains("empty its directory"), refused.getMessage());
    }
}
