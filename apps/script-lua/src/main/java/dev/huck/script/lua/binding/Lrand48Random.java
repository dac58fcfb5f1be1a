package dev.huck.script.lua.binding;

/** The generator behind {@code math.random}: POSIX's {@code lrand48}, which Redis uses on every platform. */
public final class Lrand48Random {
    private static final long MULTIPLIER = 0x5DEECE66DL;
    private static final long INCREMENT = 0xB;
    private static final long MASK = (1L << 48) - 1;
    private static final int FIRST = 0x330E;
    private static final int MAX_VALUE = Integer.MAX_VALUE;

    private long state;

    public Lrand48Random(int seed) {
        state = ((long) seed << 16 | FIRST) & MASK;
    }

    /** Returns the next random number, from 0 inclusive to 1 exclusive. */
    public double next() {
        state = (state * MULTIPLIER + INCREMENT) & MASK;
        return (double) ((state >>> 17) % MAX_VALUE) / MAX_VALUE;
    }
}
