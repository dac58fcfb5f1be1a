package dev.huck.raft.api;

import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;

/**
 * The checksum of a state, in named parts. A report of a difference names the first part that differs.
 *
 * <pre>{@code
 * StateChecksum.Part part = checksum.part("stock");
 * stock.forEach((item, count) -> part.add(item + "=" + count));
 * }</pre>
 *
 * <p>Two replicas compare only the parts that both have, so a new program may add or remove a part. A program that changes
 * how it computes a part must give that part a new name. Only {@link #cancel} is thread-safe.
 */
public final class StateChecksum {
    /** The greatest number of parts. */
    public static final int MAX_PARTS = 1024;

    /** The greatest length of a part's name, in characters. */
    public static final int MAX_NAME_LENGTH = 256;

    private final Map<String, Part> parts = new LinkedHashMap<>();
    private final CRC32C crc = new CRC32C();
    private volatile boolean isCancelled;

    /** Creates a checksum without parts. */
    public StateChecksum() {}

    /**
     * Computes the checksum of a state on this thread, and discards the state.
     *
     * @param state the captured state
     * @return its checksum
     * @throws UncheckedIOException if the state can't be read
     */
    public static StateChecksum of(ComparableState state) {
        StateChecksum checksum = new StateChecksum();
        try {
            state.addTo(checksum);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            state.discard();
        }
        return checksum;
    }

    /**
     * Recreates a checksum that was stored or sent.
     *
     * @param values the result of {@link #values}
     * @return the checksum
     * @throws IllegalArgumentException as in {@link #part}
     */
    public static StateChecksum fromValues(Map<String, Long> values) {
        StateChecksum checksum = new StateChecksum();
        values.forEach((name, value) -> checksum.part(name).sum = value);
        return checksum;
    }

    /**
     * Returns the part with a name, which is created empty. Create a part even if it has no elements, or it is not compared.
     *
     * @param name such as the name of a field; it appears in logs and in the status, so it should contain no data
     * @return the part
     * @throws IllegalArgumentException beyond {@link #MAX_PARTS} or {@link #MAX_NAME_LENGTH}
     */
    public Part part(String name) {
        Part part = parts.get(name);
        if (part == null) {
            if (parts.size() == MAX_PARTS || name.length() > MAX_NAME_LENGTH) {
                throw new IllegalArgumentException(
                        "a checksum has at most " + MAX_PARTS + " parts, with names of at most " + MAX_NAME_LENGTH
                                + " characters; add the elements of a collection to one part");
            }
            part = new Part();
            parts.put(name, part);
        }
        return part;
    }

    void addAll(StateChecksum other) {
        other.parts.forEach((name, part) -> part(name).sum += part.sum);
    }

    /**
     * Returns the value of each part.
     *
     * @return an immutable map, in the order in which the parts were created
     */
    public Map<String, Long> values() {
        Map<String, Long> values = new LinkedHashMap<>();
        parts.forEach((name, part) -> values.put(name, part.sum));
        return Collections.unmodifiableMap(values);
    }

    /**
     * Compares the parts that both checksums have.
     *
     * @param other the checksum of another replica at the same log index
     * @return the name of this checksum's first part that differs; empty if there is none
     */
    public Optional<String> firstDifference(StateChecksum other) {
        for (Map.Entry<String, Part> own : parts.entrySet()) {
            Part theirs = other.parts.get(own.getKey());
            if (theirs != null && theirs.sum != own.getValue().sum) {
                return Optional.of(own.getKey());
            }
        }
        return Optional.empty();
    }

    /** Makes every further addition throw a {@link CancellationException}, which {@link ComparableState#addTo} should not catch. */
    public void cancel() {
        isCancelled = true;
    }

    private void checkCancelled() {
        if (isCancelled) {
            throw new CancellationException("the checksum is no longer needed");
        }
    }

    /** The finalizer of SplitMix64, without which the differences of two elements could cancel out in the sum. */
    private static long spread(long value) {
        long bits = value + 0x9E3779B97F4A7C15L;
        bits = (bits ^ bits >>> 30) * 0xBF58476D1CE4E5B9L;
        bits = (bits ^ bits >>> 27) * 0x94D049BB133111EBL;
        return bits ^ bits >>> 31;
    }

    /**
     * A collection of elements whose order does not matter, so the order of a hash map makes no difference. Where the order does
     * matter, include the position in each element.
     */
    public final class Part {
        private long sum;

        private Part() {}

        /**
         * Adds an element.
         *
         * @param element a number, or a hash that is the same in every JVM
         */
        public void add(long element) {
            checkCancelled();
            sum += spread(element);
        }

        /**
         * Adds a number to the part's {@linkplain StateChecksum#values value} as it is, for a state machine that computes with the values of
         * two checksums. Differences can cancel out, so the number must be a hash already.
         *
         * @param number the number
         */
        public void addToValue(long number) {
            sum += number;
        }

        /**
         * Adds an element.
         *
         * @param element its bytes
         */
        public void add(byte[] element) {
            crc.reset();
            crc.update(element, 0, element.length);
            add((long) element.length << Integer.SIZE | crc.getValue());
        }

        /**
         * Adds an element.
         *
         * @param element its text
         */
        public void add(String element) {
            long hash = element.length();
            for (int i = 0; i < element.length(); i++) {
                hash = spread(hash + element.charAt(i));
            }
            add(hash);
        }

        /**
         * Adds an element of any size, without keeping it in memory.
         *
         * @param snapshot writes the element's bytes; it is not discarded
         * @throws IOException if {@code snapshot} throws it
         */
        public void addBytesOf(Snapshot snapshot) throws IOException {
            OutputStream cancellable = new OutputStream() {
                @Override
                public void write(int value) {
                    checkCancelled();
                }

                @Override
                public void write(byte[] bytes, int offset, int length) {
                    checkCancelled();
                }
            };
            CRC32C written = new CRC32C();
            DataOutputStream out =
                    new DataOutputStream(new BufferedOutputStream(new CheckedOutputStream(cancellable, written)));
            snapshot.writeTo(out);
            out.flush();
            add(written.getValue());
        }
    }
}
