package dev.huck.script.lua;

/** The generator behind {@code math.random}: POSIX's {@code lrand48}, which Redis uses on every platform. */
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

    /** Returns the next random number, from 0 inclusive to 1 exclusive. */
    double next() {
        state = (state * MULTIPLIER + INCREMENT) & MASK;
        return (double) ((state >>> 17) % LARGEST) / LARGEST;
    }
}
