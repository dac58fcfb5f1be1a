package dev.huck.runtime.group.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.runtime.group.memory.HeapShares.Claim;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HeapSharesTest {
    private static final long MB = 1 << 20;
    private static final long BUDGET = 200 * MB;
    private static final int GROUPS = 12;

    private final long[] bytes = new long[GROUPS];
    private final long[] awaited = new long[GROUPS];
    private long[] reserved = new long[GROUPS];

    private long[] next() {
        List<Claim> claims = IntStream.range(0, GROUPS)
                .mapToObj(i -> new Claim(bytes[i], reserved[i], awaited[i], awaited[i] > 0))
                .toList();
        return HeapShares.reserve(BUDGET, claims);
    }

    private void settle() {
        for (int round = 0; !Arrays.equals(reserved, next()); round++) {
            assertTrue(round < 5, "the reservations keep changing");
            reserved = next();
        }
    }

    @Test
    void reservationsStayWithinTheBudgetWhicheverGrantsAreDelayed() {
        SplittableRandom random = new SplittableRandom(1);
        settle();
        for (int step = 0; step < 5_000; step++) {
            int group = random.nextInt(GROUPS);
            switch (random.nextInt(4)) {
                case 0 -> awaited[group] = random.nextBoolean() ? 0 : random.nextLong(BUDGET);
                case 1 -> bytes[group] = random.nextBoolean() ? 0 : reserved[group];
                default -> reserved[group] = next()[group];
            }
            assertTrue(Arrays.stream(reserved).sum() <= BUDGET + GROUPS, "step " + step);
        }
        settle();
    }

    @Test
    void blockedWriteGetsNearlyAllOfAnEmptyNode() {
        settle();
        awaited[7] = 190 * MB;
        settle();
        assertTrue(reserved[7] >= awaited[7]);
    }

    @Test
    void asManyBlockedWritesAsFitAreServedWhole() {
        settle();
        Arrays.fill(awaited, 75 * MB);
        settle();
        assertEquals(
                List.of(0, 1),
                IntStream.range(0, GROUPS)
                        .filter(i -> reserved[i] >= 75 * MB)
                        .boxed()
                        .toList());
    }

    @Test
    void groupCanCopyItsLargeValueWithoutAsking() {
        settle();
        bytes[3] = 40 * MB;
        settle();
        assertTrue(reserved[3] >= 2 * bytes[3]);
    }
}
