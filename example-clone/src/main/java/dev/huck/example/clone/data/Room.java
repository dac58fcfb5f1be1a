package dev.huck.example.clone.data;

import dev.huck.raft.api.CommandException;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.ToIntFunction;

/**
 * Refuses a command that needs much more memory than its own length if the heap is too small for it. The engine checks
 * only how full the heap already is, and a log entry that exhausts the heap would crash every node, again on each
 * restart. The heap size is one of the replicated {@link Settings} and the estimated data size is the same everywhere,
 * so all nodes make the same decision.
 */
public final class Room {
    /** Smaller allocations are not checked, because the engine keeps some of the heap free. */
    private static final int LITTLE = 4 << 10;

    public static final Room UNLIMITED = new Room(() -> 0, () -> 0);

    /** A string with a TTL is copied three times: when it is read, changed and stored. */
    private static final int COPIES = 3;
    /** The overhead of the objects around one element of a Java collection. */
    private static final int OBJECTS = 64;

    /** The overhead of one part of a reply while a follower forwards the reply. */
    private static final int PART = 80;

    private static final long MOST_POPPED = 200 << 20;

    private final LongSupplier heap;
    private final LongSupplier weight;

    /**
     * Creates a guard that reads the heap size and the data size for each check.
     *
     * @param heap supplies the heap size in bytes; 0 for no limit
     * @param weight supplies the estimated size of the data in bytes
     */
    Room(LongSupplier heap, LongSupplier weight) {
        this.heap = heap;
        this.weight = weight;
    }

    /** Returns the estimated size of the data in bytes. */
    public long weight() {
        return weight.getAsLong();
    }

    /** Returns the number of bytes by which the data may grow before it fills half of the heap. */
    private long free() {
        return heap.getAsLong() == 0 ? Long.MAX_VALUE : heap.getAsLong() / 2 - weight();
    }

    /**
     * Returns the number of bytes that a command may allocate temporarily. The limit is never zero, so that reads and
     * deletes keep working.
     */
    private long spare() {
        return Math.max(free(), heap.getAsLong() / 16);
    }

    /** Returns the maximum size of a string that a command builds, or of a command that a script builds. */
    public long longest() {
        return spare() / COPIES;
    }

    /**
     * Checks that the data may grow by this many bytes. A command calls this method before it adds data.
     *
     * @throws CommandException if there is not enough memory
     */
    public void take(long bytes) {
        takeMore(0, bytes);
    }

    /** Like {@link #take}, for a command that has already added some bytes. */
    public void takeMore(long added, long more) {
        if (added + more >= LITTLE && more > free()) {
            throw full();
        }
    }

    /** Like {@link #take}, for a string whose length changes. */
    public void takeString(int before, long after) {
        if (after > before) {
            take(COPIES * after - before);
        }
    }

    /** Like {@link #take}, for a copy of an existing value. */
    public void takeCopy(LongSupplier size) {
        if (free() < weight()) { // Otherwise any value fits, and measuring a value takes as long as copying it.
            take(size.getAsLong());
        }
    }

    /**
     * Checks that a command may allocate this many bytes for temporary use while it runs.
     *
     * @throws CommandException if there is not enough memory
     */
    public void borrow(long bytes) {
        if (bytes >= LITTLE && bytes > spare()) {
            throw full();
        }
    }

    /**
     * Checks, before a pop, that the reply will not be too large. Popped elements are lost if their reply is not sent,
     * and the engine limits a reply to an eighth of the heap and by default to 256 MB. A single element can always be
     * popped.
     *
     * @param parts the number of reply parts for each element
     * @throws CommandException if the reply would be too large
     */
    public <T> void checkPop(List<T> elements, ToIntFunction<T> length, int parts) {
        if (elements.size() < 2 || heap.getAsLong() == 0) {
            return;
        }
        long bytes = elements.stream().mapToLong(length::applyAsInt).sum() + (long) PART * parts * elements.size();
        long most = Math.min(heap.getAsLong() / 10, MOST_POPPED);
        if (bytes >= LITTLE && bytes > most) {
            throw new CommandException("OOM too many elements for one reply: the limit is " + (most >> 20)
                    + " MB, counting " + PART * parts + " more bytes for each. Pop fewer at once");
        }
    }

    private CommandException full() {
        return new CommandException("OOM this command needs too much memory: together with the data ("
                + (weight() >> 20) + " MB), the limit is half of the heap, " + (heap.getAsLong() >> 21)
                + " MB. Work on fewer elements, delete something, or start all nodes with a larger heap (-Xmx)");
    }

    /** Returns a new counter for the elements that a command collects. */
    public Tally tally() {
        return new Tally();
    }

    /** Counts the memory of the elements that a command collects before it replies with them or stores them. */
    public final class Tally {
        private long bytes;
        private long most;

        private Tally() {}

        /**
         * Counts an element and returns it. The first element is always accepted, so that any element can be read or
         * popped.
         *
         * @throws CommandException if the elements counted so far already exceed the limit
         */
        public byte[] add(byte[] element) {
            add(element.length);
            return element;
        }

        /** Counts an element by its length, and throws if the limit is already exceeded. */
        public void add(long length) {
            if (isFull()) {
                throw full();
            }
            count(length);
        }

        /** Counts an element by its length without checking the limit. */
        public void count(long length) {
            bytes += length + OBJECTS;
        }

        /** Whether the next element would be refused. A command that may return fewer elements stops at this point. */
        public boolean isFull() {
            if (bytes >= LITTLE && most == 0) {
                most = spare();
            }
            return bytes >= LITTLE && bytes > most;
        }

        /**
         * Like {@link Room#take}, for all counted elements. The elements are in memory twice until the command ends.
         */
        public void take() {
            Room.this.take(2 * bytes);
        }
    }
}
