package dev.huck.raft.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class StateChecksumTest {
    private static Map<String, Long> valuesOf(String... elements) {
        return StateChecksum.of(checksum -> List.of(elements).forEach(checksum.part("names")::add))
                .values();
    }

    @Test
    void orderOfElementsDoesNotMatterButTheirNumberDoes() {
        assertEquals(valuesOf("a", "b"), valuesOf("b", "a"));
        assertNotEquals(valuesOf("a", "a"), valuesOf("b", "b"));
        assertNotEquals(valuesOf("a=1", "b=2"), valuesOf("a=2", "b=1"));
        assertNotEquals(valuesOf(), valuesOf(""));
    }

    @Test
    void onlyPartsThatBothHaveAreCompared() {
        StateChecksum older = StateChecksum.fromValues(Map.of("kept", 1L, "removed", 2L));
        assertEquals(Optional.empty(), older.firstDifference(StateChecksum.fromValues(Map.of("kept", 1L, "new", 3L))));
        assertEquals(Optional.of("kept"), older.firstDifference(StateChecksum.fromValues(Map.of("kept", 0L))));
    }

    @Test
    void blockingSnapshotIsReadAtOnce() {
        AtomicInteger live = new AtomicInteger(1);
        ComparableState captured = ComparableState.of(Snapshot.blocking(out -> out.writeInt(live.get())));
        live.set(2);
        assertEquals(
                StateChecksum.of(ComparableState.of(out -> out.writeInt(1))).values(),
                StateChecksum.of(captured).values());
    }

    @Test
    void cancelledChecksumEndsALongSnapshot() {
        StateChecksum checksum = new StateChecksum();
        ComparableState endless = ComparableState.of(out -> {
            checksum.cancel();
            for (int i = 0; i < 1_000_000; i++) {
                out.writeLong(i);
            }
            throw new AssertionError("the snapshot was written to its end");
        });
        assertThrows(CancellationException.class, () -> endless.addTo(checksum));
    }

    @Test
    void partForEachKeyIsRefused() {
        StateChecksum checksum = new StateChecksum();
        for (int key = 0; key < StateChecksum.MAX_PARTS; key++) {
            checksum.part("key " + key);
        }
        assertThrows(IllegalArgumentException.class, () -> checksum.part("one more"));
    }
}
