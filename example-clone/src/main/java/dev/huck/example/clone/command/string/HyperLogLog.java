package dev.huck.example.clone.command.string;

import dev.huck.raft.api.CommandException;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A HyperLogLog, which estimates the number of distinct elements added to it. Some bits of an element's hash select a
 * register, which keeps the longest run of zeros seen in the remaining bits.
 *
 * <p>The stored format is that of Redis: {@code HYLL}, the encoding (8 bits), 24 zero bits, the cached estimate (64
 * bits, little-endian), then the registers. The dense encoding has 6 bits for each register, starting at the lowest
 * bit. The sparse encoding consists of runs:
 *
 * <ul>
 *   <li>{@code 00nnnnnn}: n + 1 registers are zero
 *   <li>{@code 01nnnnnn nnnnnnnn}: n + 1 registers are zero, for long runs
 *   <li>{@code 1vvvvvnn}: n + 1 registers have the value v + 1
 * </ul>
 */
final class HyperLogLog {
    private static final int REGISTER_COUNT = 1 << 14;
    private static final int HEADER = 16;
    private static final byte[] MAGIC = {'H', 'Y', 'L', 'L'};
    private static final int DENSE = 0;
    private static final int SPARSE = 1;
    private static final int DENSE_LENGTH = HEADER + REGISTER_COUNT * 6 / 8;
    /** As in Redis, a sparse HyperLogLog that would exceed this length is converted to the dense encoding. */
    private static final int MAX_SPARSE_BYTES = 3_000;
    /** The largest register value that the sparse encoding can represent. */
    private static final int MAX_SPARSE_VALUE = 32;
    /**
     * The flag in the highest byte of the cached estimate that marks the estimate as stale. The flag is always set,
     * because a read can't store a new estimate.
     */
    private static final byte STALE_ESTIMATE_FLAG = (byte) 0x80;
    /** The number of hash bits that are not used to select the register. */
    private static final int HASH_BITS = 50;

    /** The bias correction constant, 1 / (2 ln 2). */
    private static final double ALPHA = 0.7213475204444817;

    private final byte[] values = new byte[REGISTER_COUNT];
    /** Whether the dense encoding is used. A dense HyperLogLog never becomes sparse again. */
    private boolean isDense;

    /** Decodes a stored HyperLogLog. Null, for a key that does not exist, yields an empty HyperLogLog. */
    static HyperLogLog of(byte @Nullable [] string) {
        HyperLogLog registers = new HyperLogLog();
        if (string != null) {
            registers.merge(string);
        }
        return registers;
    }

    /** Merges a stored HyperLogLog into this HyperLogLog. */
    void merge(byte[] string) {
        boolean hasHeader = string.length >= HEADER && Arrays.equals(string, 0, MAGIC.length, MAGIC, 0, MAGIC.length);
        int encoding = hasHeader ? string[MAGIC.length] : -1;
        if (encoding != SPARSE && !(encoding == DENSE && string.length == DENSE_LENGTH)) {
            throw new CommandException("WRONGTYPE Key is not a valid HyperLogLog string value.");
        }
        if (encoding == DENSE) {
            isDense = true;
            for (int i = 0; i < REGISTER_COUNT; i++) {
                raise(i, dense(string, i));
            }
        } else if (mergeRuns(string) != REGISTER_COUNT) {
            throw new CommandException("INVALIDOBJ Corrupted HLL object detected");
        }
    }

    private static int dense(byte[] string, int register) {
        int bit = register * 6;
        int at = HEADER + (bit >> 3);
        int high = at + 1 < string.length ? string[at + 1] & 0xff : 0;
        return (((string[at] & 0xff) | (high << 8)) >> (bit & 7)) & 63;
    }

    /**
     * Merges sparse runs, and returns the number of registers that they cover, which differs from the register count if
     * the runs are corrupt.
     */
    private int mergeRuns(byte[] string) {
        int register = 0;
        for (int at = HEADER; at < string.length && register <= REGISTER_COUNT; at++) {
            int run = string[at] & 0xff;
            if (run < 0x40) {
                register += run + 1;
            } else if (run < 0x80) {
                int low = ++at < string.length ? string[at] & 0xff : 0;
                register += ((run & 0x3f) << 8 | low) + 1;
            } else {
                for (int left = (run & 3) + 1; left > 0; left--, register++) {
                    if (register < REGISTER_COUNT) {
                        raise(register, (run >> 2 & 0x1f) + 1);
                    }
                }
            }
        }
        return register;
    }

    private boolean raise(int register, int value) {
        if (value <= values[register]) {
            return false;
        }
        values[register] = (byte) value;
        return true;
    }

    /** Adds an element, and returns whether a register has changed. */
    boolean add(byte[] element) {
        long hash = hash(element);
        long zeros = hash >>> (Long.SIZE - HASH_BITS) | 1L << HASH_BITS;
        return raise((int) hash & (REGISTER_COUNT - 1), Long.numberOfTrailingZeros(zeros) + 1);
    }

    /** MurmurHash64A with Redis's seed. */
    private static long hash(byte[] element) {
        long m = 0xc6a4a7935bd1e995L;
        long hash = 0xadc83b19L ^ element.length * m;
        ByteBuffer bytes = ByteBuffer.wrap(element).order(ByteOrder.LITTLE_ENDIAN);
        while (bytes.remaining() >= Long.BYTES) {
            long word = bytes.getLong() * m;
            hash = (hash ^ (word ^ word >>> 47) * m) * m;
        }
        if (bytes.hasRemaining()) {
            long rest = 0;
            for (int shift = 0; bytes.hasRemaining(); shift += Byte.SIZE) {
                rest |= (bytes.get() & 0xffL) << shift;
            }
            hash = (hash ^ rest) * m;
        }
        hash = (hash ^ hash >>> 47) * m;
        return hash ^ hash >>> 47;
    }

    /**
     * Estimates the number of distinct elements. Like Redis, this method uses Ertl's formula (arXiv:1702.01284), so its
     * result is identical to Redis's.
     */
    long estimate() {
        int[] frequency = new int[64];
        for (byte value : values) {
            frequency[value]++;
        }
        double count = REGISTER_COUNT;
        double sum = count * tau((count - frequency[HASH_BITS + 1]) / count);
        for (int value = HASH_BITS; value >= 1; value--) {
            sum = (sum + frequency[value]) * 0.5;
        }
        sum += count * sigma(frequency[0] / count);
        return Math.round(ALPHA * count * count / sum);
    }

    private static double sigma(double share) {
        if (share == 1) {
            return Double.POSITIVE_INFINITY;
        }
        double power = share;
        double factor = 1;
        double sum = share;
        double before;
        do {
            power *= power;
            before = sum;
            sum += power * factor;
            factor += factor;
        } while (sum != before);
        return sum;
    }

    private static double tau(double share) {
        if (share == 0 || share == 1) {
            return 0;
        }
        double root = share;
        double factor = 1;
        double sum = 1 - share;
        double before;
        do {
            root = Math.sqrt(root);
            before = sum;
            factor *= 0.5;
            sum -= (1 - root) * (1 - root) * factor;
        } while (sum != before);
        return sum / 3;
    }

    /** Encodes the registers as the string to store at the key. */
    byte[] encode() {
        byte[] runs = isDense ? null : runs();
        ByteBuffer string = ByteBuffer.allocate(runs == null ? DENSE_LENGTH : HEADER + runs.length);
        string.put(MAGIC).put((byte) (runs == null ? DENSE : SPARSE));
        string.put(HEADER - 1, STALE_ESTIMATE_FLAG).position(HEADER);
        if (runs != null) {
            return string.put(runs).array();
        }
        byte[] bytes = string.array();
        for (int i = 0; i < REGISTER_COUNT; i++) {
            int bit = i * 6;
            int at = HEADER + (bit >> 3);
            int shifted = values[i] << (bit & 7);
            bytes[at] |= (byte) shifted;
            if (shifted > 0xff) {
                bytes[at + 1] |= (byte) (shifted >> 8);
            }
        }
        return bytes;
    }

    /** Returns the sparse encoding of the registers, or null if they exceed the limits of that encoding. */
    private byte @Nullable [] runs() {
        ByteArrayOutputStream runs = new ByteArrayOutputStream();
        int start = 0;
        while (start < REGISTER_COUNT) {
            int value = values[start];
            int maxRun = value == 0 ? REGISTER_COUNT : 4;
            int end = start + 1;
            while (end < REGISTER_COUNT && end - start < maxRun && values[end] == value) {
                end++;
            }
            int rest = end - start - 1;
            if (value > 0) {
                runs.write(0x80 | (value - 1) << 2 | rest);
            } else if (rest < 64) {
                runs.write(rest);
            } else {
                runs.write(0x40 | rest >> 8);
                runs.write(rest);
            }
            if (value > MAX_SPARSE_VALUE || HEADER + runs.size() > MAX_SPARSE_BYTES) {
                isDense = true;
                return null;
            }
            start = end;
        }
        return runs.toByteArray();
    }
}
