package dev.huck.example.clone.data;

import dev.huck.raft.api.CommandException;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.ToIntFunction;

/**
 * Refuses commands that need much more memory than their own length, if the heap lacks it. The engine only looks at how full the heap is
 * already, and an entry that does not fit would end every node, again at each restart. The size of the heap is one of the {@link
 * Settings}, and the weight of the data is the same everywhere, so all nodes decide alike.
 */
public final class Room {
    /** To add less is left to the engine, which keeps some of the heap free. */
    private static final int LITTLE = 4 << 10;

    public static final Room UNLIMITED = new Room(() -> 0, () -> 0);

    /** A string with a deadline is copied when it is read, changed and stored. */
    private static final int COPIES = 3;
    /** The objects around an element in a collection of Java's. */
    private static final int OBJECTS = 64;

    /** What a part of a reply takes beside its content, on its way through a follower. */
    private static final int PART = 80;

    private static final long MOST_POPPED = 200 << 20;

    private final LongSupplier heap;
    private final LongSupplier weight;

    /**
     * Creates the object.
     *
     * @param heap in bytes; 0 for no limit
     * @param weight of the data
     */
    Room(LongSupplier heap, LongSupplier weight) {
        this.heap = heap;
        this.weight = weight;
    }

    /** Of the data. */
    public long weight() {
        return weight.getAsLong();
    }

    /** How much the data may grow: up to half of the heap. */
    private long free() {
        return heap.getAsLong() == 0 ? Long.MAX_VALUE : heap.getAsLong() / 2 - weight();
    }

    /** How much a command may use while it runs. There is always some, so that reads and deletes go on. */
    private long spare() {
        return Math.max(free(), heap.getAsLong() / 16);
    }

    /** The most bytes in a string that a command makes, or in a command that a script makes. */
    public long longest() {
        return spare() / COPIES;
    }

    /**
     * To be called before a command adds to the data.
     *
     * @throws CommandException if there is no room for it
     */
    public void take(long bytes) {
        takeMore(0, bytes);
    }

    /** The same for a command that has added something already. */
    public void takeMore(long added, long more) {
        if (added + more >= LITTLE && more > free()) {
            throw full();
        }
    }

    /** As {@link #take}, for a string that changes its length. */
    public void takeString(int before, long after) {
        if (after > before) {
            take(COPIES * after - before);
        }
    }

    /** As {@link #take}, for a copy of a value. */
    public void takeCopy(LongSupplier size) {
        if (free() < weight()) { // Else any value fits, and to weigh one takes as long as to copy it.
            take(size.getAsLong());
        }
    }

    /**
     * To be called before a command allocates what it only needs while it runs.
     *
     * @throws CommandException if there is no room for it
     */
    public void borrow(long bytes) {
        if (bytes >= LITTLE && bytes > spare()) {
            throw full();
        }
    }

    /**
     * To be called before elements are popped. They would be lost if their reply were not sent, and the engine limits
     * replies to an eighth of the heap, and by default to 256 MB. A single one can always be popped.
     *
     * @param parts how many parts the reply has for each
     * @throws CommandException if there are too many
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

    /** Begins to count. */
    public Tally tally() {
        return new Tally();
    }

    /** Counts the elements that a command collects before it replies or stores them. */
    public final class Tally {
        private long bytes;
        private long most;

        private Tally() {}

        /**
         * Counts one more, and returns it. The first always fits, so that any element can be read or popped.
         *
         * @throws CommandException if those before it are too many already
         */
        public byte[] add(byte[] element) {
            add(element.length);
            return element;
        }

        /** The same by its length. */
        public void add(long length) {
            if (isFull()) {
                throw full();
            }
            count(length);
        }

        /** The same without a refusal. */
        public void count(long length) {
            bytes += length + OBJECTS;
        }

        /** Whether one more would be refused: a command that may return fewer stops here. */
        public boolean isFull() {
            if (bytes >= LITTLE && most == 0) {
                most = spare();
            }
            return bytes >= LITTLE && bytes > most;
        }

        /** As {@link Room#take}, for all of them. They are in memory twice until the command ends. */
        public void take() {
            Room.this.take(2 * bytes);
        }
    }
}
