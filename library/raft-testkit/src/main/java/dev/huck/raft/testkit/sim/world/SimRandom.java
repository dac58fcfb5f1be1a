package dev.huck.raft.testkit.sim.world;

import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Generates random numbers that are the same on every JDK. Uses SplitMix64 and implements all derived methods itself,
 * because the JDK's implementations may change between versions.
 */
public final class SimRandom implements RandomGenerator {
    private long state;

    public SimRandom(long seed) {
        this.state = mix(seed + 0x9E3779B97F4A7C15L);
    }

    /**
     * Creates a separate generator for one purpose, so that drawing from it doesn't affect the numbers for other
     * purposes.
     *
     * @param seed the seed of the run
     * @param concern the purpose's name
     */
    public static SimRandom of(long seed, String concern) {
        long name = 0;
        for (int i = 0; i < concern.length(); i++) {
            name = mix(name + concern.charAt(i) + 1);
        }
        return new SimRandom(seed ^ name);
    }

    /** Mixes the bits of a value with SplitMix64's finalizer. */
    public static long mix(long value) {
        long mixed = (value ^ (value >>> 30)) * 0xBF58476D1CE4E5B9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
        return mixed ^ (mixed >>> 31);
    }

    @Override
    public long nextLong() {
        state += 0x9E3779B97F4A7C15L;
        return mix(state);
    }

    @Override
    public int nextInt() {
        return (int) (nextLong() >>> 32);
    }

    @Override
    public boolean nextBoolean() {
        return nextLong() < 0;
    }

    @Override
    public double nextDouble() {
        return (nextLong() >>> 11) * 0x1.0p-53;
    }

    @Override
    public int nextInt(int bound) {
        return (int) nextLong(bound);
    }

    @Override
    public int nextInt(int origin, int bound) {
        return origin + (int) nextLong((long) bound - origin);
    }

    @Override
    public long nextLong(long bound) {
        if (bound <= 0) {
            throw new IllegalArgumentException("bound " + bound);
        }
        // The remainder's bias is below 2^-30 for all bounds used here.
        return (nextLong() >>> 1) % bound;
    }

    @Override
    public long nextLong(long origin, long bound) {
        return origin + nextLong(bound - origin);
    }

    @Override
    public void nextBytes(byte[] bytes) {
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) nextInt();
        }
    }

    /**
     * Returns true with a given probability.
     *
     * @param probability from 0 to 1
     */
    public boolean chance(double probability) {
        return probability > 0 && nextDouble() < probability;
    }

    /**
     * Returns an exponentially distributed waiting time.
     *
     * @param mean the mean in nanoseconds
     * @return from 0 to about thirty times the mean
     */
    public long exponential(long mean) {
        // StrictMath, because the last bit of Math.log may differ between machines.
        return (long) (-StrictMath.log(1 - nextDouble()) * mean);
    }

    /** Returns a random element of a list that is not empty. */
    public <T> T pick(List<T> elements) {
        return elements.get(nextInt(elements.size()));
    }
}
