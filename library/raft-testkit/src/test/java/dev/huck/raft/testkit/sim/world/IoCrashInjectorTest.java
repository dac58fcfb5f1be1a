package dev.huck.raft.testkit.sim.world;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/** Tests the points at which a simulated process can be made to crash. */
class IoCrashInjectorTest {
    private long event = 1;
    private int deaths;
    private final IoCrashInjector gate = new IoCrashInjector(() -> deaths++);

    private void sync(IoCrashInjector.SyncTarget device) {
        gate.enterForce(device);
        gate.leave();
    }

    @Test
    void crashBetweenTwoSyncsOfOneWriteComesBeforeSecondSync() {
        gate.armBetween(IoCrashInjector.SyncTarget.LOG, () -> event);
        sync(IoCrashInjector.SyncTarget.FILE);
        sync(IoCrashInjector.SyncTarget.LOG);
        assertThrows(SimulatedCrash.class, () -> sync(IoCrashInjector.SyncTarget.FILE));
        assertTrue(gate.diedBetween());
        assertEquals(1, deaths);
    }

    @Test
    void noCrashIsInjectedBetweenSyncsOfDifferentWrites() {
        gate.armBetween(IoCrashInjector.SyncTarget.LOG, () -> event);
        sync(IoCrashInjector.SyncTarget.LOG);
        event++;
        sync(IoCrashInjector.SyncTarget.FILE);
        assertFalse(gate.diedBetween());
    }
}
