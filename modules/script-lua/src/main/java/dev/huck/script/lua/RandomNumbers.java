package dev.huck.script.lua;

/** {@code math.random} as Redis has it on every system: the numbers of POSIX's {@code lrand48}. */
final class RandomNumbers {
    private static final long MULTIPLIER = 0x5DEECE66DL;
    private static final long INCREMENT = 0xB;
    private static final long MASK = (1L << 48) - 1;
    private static final int FIRST = 0x330E;
    private static final int LARGEST = Integer.MAX_VALUE;

    private long state;

    RandomNumbers(int seed) {
        state = ((long) seed << 16 | FIRST) & MASK;
    }

    /** From 0, and less than 1. */
    double next() {
        state = (state * MULTIPLIER + INCREMENT) & MASK;
        return (double) ((state >>> 17) % LARGEST) / LARGEST;
    }
}
