package dev.huck.runtime.group.memory;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.runtime.group.memory.MaxMemoryShares.Claim;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MaxMemorySharesTest {
    private static final long LIMIT = 600;

    private final MaxMemoryShares shares = new MaxMemoryShares();

    /** Divides a limit among shards of the given sizes, to each of which the other nodes allow this much more. */
    private long[] divide(long limit, boolean canEvict, long room, long... bytes) {
        return shares.divide(
                limit,
                IntStream.range(0, bytes.length)
                        .mapToObj(
                                i -> new Claim(i, bytes[i], bytes[i] + room, 0, canEvict, MaxMemoryShares.NO_IDLE_TIME))
                        .toList());
    }

    @Test
    void shardMayUseWhatTheOthersLeaveFree() {
        divide(LIMIT, false, LIMIT, 0, 0, 0);
        assertArrayEquals(new long[] {540, 160, 180}, divide(LIMIT, false, 0, 400, 20, 40));
    }

    @Test
    void fullShardMakesRoomForOthersIfItCanEvict() {
        divide(LIMIT, true, LIMIT, 0, 0, 0);
        assertArrayEquals(new long[] {500, 300, 250}, divide(LIMIT, true, 0, 600, 100, 0));
    }

    @Test
    void arrivingShardCausesNoEvictionUntilTheLimitIsLowered() {
        divide(LIMIT, true, 0, 300, 300);
        assertArrayEquals(new long[] {300, 300, 300}, divide(LIMIT, true, 0, 300, 300, 300));
        assertArrayEquals(new long[] {100, 100, 100}, divide(LIMIT / 2, true, 0, 300, 300, 300));
    }

    @Test
    void arrivingShardLeavesTheFreeMemoryUntilTheDataHasShrunk() {
        divide(LIMIT, false, 100, 250, 250);
        assertArrayEquals(new long[] {350, 350, 350}, divide(LIMIT, false, 100, 250, 250, 250));
        divide(LIMIT, false, 100, 100, 100, 100);
        assertArrayEquals(new long[] {200, 200, 200}, divide(LIMIT, false, 100, 200, 200, 200));
    }

    @Test
    void restartOfAFullNodeDoesNotRaiseItsLimit() {
        divide(LIMIT, true, 200, 500, 50, 50);
        assertArrayEquals(new long[] {400, 250, 250}, divide(LIMIT, true, 0, 500, 100, 100));
    }

    private long[] divideByAge(long hotBytes, long coldBytes) {
        return shares.divide(
                LIMIT,
                List.of(new Claim(0, hotBytes, LIMIT, 0, true, 10), new Claim(1, coldBytes, LIMIT, 0, true, 1_000)));
    }

    @Test
    void shardWithColdKeysEvictsInPlaceOfALargerHotShard() {
        divideByAge(0, 0);
        assertArrayEquals(new long[] {437, 200}, divideByAge(400, 250));
    }

    @Test
    void hotShardEvictsOnceTheOthersHaveNothingLeftToGive() {
        divideByAge(0, 0);
        assertArrayEquals(new long[] {581, 19}, divideByAge(700, 30));
        assertEquals(590, divideByAge(700, 10)[0]);
    }
}
