package dev.huck.engine.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class StalledFollowerDetectorTest {
    private static final RatisMemberId FOLLOWER = new RatisMemberId(1, "127.0.0.1:7001", "a");

    private final StalledFollowerDetector detector = new StalledFollowerDetector(Duration.ofSeconds(2));

    @Test
    void followerIsStalledAfterTenElectionTimeoutsAtOneIndex() {
        assertEquals(Set.of(), lagsAt(5, 0));
        assertEquals(Set.of(), lagsAt(5, 19));
        assertEquals(Set.of(FOLLOWER), lagsAt(5, 20));
    }

    @Test
    void slowFollowerIsNotStalled() {
        assertEquals(Set.of(), lagsAt(5, 0));
        assertEquals(Set.of(), lagsAt(6, 19));
        assertEquals(Set.of(), lagsAt(6, 38));
    }

    @Test
    void timeWithoutLagDoesNotCount() {
        assertEquals(Set.of(), lagsAt(5, 0));
        assertEquals(Set.of(), detector.update(Map.of(), TimeUnit.SECONDS.toNanos(1)));
        assertEquals(Set.of(), lagsAt(5, 60));
    }

    private Set<RatisMemberId> lagsAt(long index, long second) {
        return detector.update(Map.of(FOLLOWER, index), TimeUnit.SECONDS.toNanos(second));
    }
}
