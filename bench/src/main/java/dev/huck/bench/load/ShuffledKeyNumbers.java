package dev.huck.bench.load;

import java.util.function.LongSupplier;

/** Returns each key number below a count once, in a pseudo-random order, without storing the numbers. */
final class ShuffledKeyNumbers implements LongSupplier {
    private final long count;
    private final int bits;
    private long next;

    ShuffledKeyNumbers(long count) {
        this.count = count;
        this.bits = Long.SIZE - Long.numberOfLeadingZeros(count);
    }

    @Override
    public long getAsLong() {
        long number;
        do {
            number = permute(next++);
        } while (number >= count);
        return number;
    }

    /** Permutes the numbers of {@link #bits} bits: each step can be inverted. */
    private long permute(long number) {
        long mask = (1L << bits) - 1;
        long mixed = number;
        for (int round = 0; round < 3; round++) {
            mixed = (mixed * 0x9e3779b97f4a7c15L + 1) & mask;
            mixed ^= mixed >>> (bits / 2 + 1);
        }
        return mixed;
    }
}
