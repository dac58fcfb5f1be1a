package dev.huck.server;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class G1CollectionPacerTest {
    private static final long MB = 1 << 20;

    @Test
    void cycleIsDueWhenOldGenerationHasOutgrownItsLowestUsageSinceTheLastCycle() {
        G1CollectionPacer pacer = new G1CollectionPacer(128 * MB);
        assertTrue(pacer.afterCollection(2000 * MB, false));
        assertFalse(pacer.afterCollection(2000 * MB, true));
        assertFalse(pacer.afterCollection(2200 * MB, false));
        assertFalse(pacer.afterCollection(1000 * MB, false));
        assertFalse(pacer.afterCollection(1160 * MB, false));
        assertTrue(pacer.afterCollection(1170 * MB, false));
    }

    @Test
    void noCycleIsDueWithinTheInitialHeap() {
        G1CollectionPacer pacer = new G1CollectionPacer(4000 * MB);
        assertFalse(pacer.afterCollection(3900 * MB, false));
        assertTrue(pacer.afterCollection(4100 * MB, false));
    }
}
