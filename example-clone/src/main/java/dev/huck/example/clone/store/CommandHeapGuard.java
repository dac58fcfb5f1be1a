package dev.huck.example.clone.store;

import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.WriteContext;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a command that needs much more memory than its own length if the heap is too small for it. The engine checks
 * only how full the heap already is, and a log entry that exhausts the heap would crash every node, again on each
 * restart. The heap size is one of the replicated {@link ReplicatedSettings} and the estimated data size is the same everywhere,
 * so all nodes make the same decision.
 *
 * <p>If a node has several groups, a write keeps within what its {@link MemoryGrants} reserve. A read or an import may use all that the
 * other groups leave free.
 */
public final class CommandHeapGuard {
    /** Smaller allocations are not checked, because the engine keeps some of the heap free. */
    private static final int MIN_CHECKED_BYTES = 4 << 10;

    public static final CommandHeapGuard UNLIMITED =
            new CommandHeapGuard(() -> ReplicatedSettings.DEFAULT, () -> 0, countsRegionEnds -> 0);

    /** A string with a TTL is copied three times: when it is read, changed and stored. */
    private static final int STRING_COPIES = 3;
    /** The overhead of the objects around one element of a Java collection. */
    private static final int ELEMENT_OVERHEAD_BYTES = 64;

    /** The overhead of one part of a reply while a follower forwards the reply. */
    private static final int REPLY_PART_OVERHEAD_BYTES = 80;

    /** Compiling dense Lua code takes about half of this many bytes for each byte of the source. */
    private static final int HEAP_PER_SOURCE_BYTE = 64;

    private static final long MIN_SOURCE_LIMIT_BYTES = 1 << 20;
    private static final long MAX_REPLY_BYTES = 200 << 20;

    /** A smaller undo log is not checked. */
    private static final long MIN_CHECKED_UNDO_BYTES = 1 << 20;
    /** With this excess, the data stays below the two thirds of the heap at which the engine refuses writes. */
    private static final int EXCESS_DIVISOR = 4;

    private final Supplier<ReplicatedSettings> settings;
    private final LongSupplier dataBytes;
    private final WasteMeter waste;
    private boolean countsWaste;
    private boolean countsRegionEnds;
    private BooleanSupplier needsReservation = () -> false;
    private boolean mayExceedLimit;

    // Not replicated: they tell this node to change its grant.
    private long shortages;
    private long lastShortageBytes;

    /** Tells the memory that the garbage collector wastes beside long values. */
    interface WasteMeter {
        long bytes(boolean countsRegionEnds);
    }

    /**
     * Creates a guard that reads the heap size and the data size for each check.
     *
     * @param settings supplies the heap size and the grants
     * @param dataBytes supplies the estimated size of the data in bytes
     */
    CommandHeapGuard(Supplier<ReplicatedSettings> settings, LongSupplier dataBytes, WasteMeter waste) {
        this.waste = waste;
        this.settings = settings;
        this.dataBytes = dataBytes;
    }

    /** Sets the test of whether the running command must keep within the group's reservation. */
    public void setNeedsReservation(BooleanSupplier test) {
        needsReservation = test;
    }

    /** Sets whether the running write must keep the data, with the waste beside long values, below a limit; null outside a write. */
    public void setCountsWaste(@Nullable WriteContext write) {
        countsWaste = write != null && !CommandVersionGate.isBeforeRedis8(write);
        countsRegionEnds = write != null && write.version() >= CommandVersionGate.HUCK_2_VERSION;
    }

    /** Lets the running command exceed the limit of the data by a quarter, for a script that should not stop halfway. */
    public void setMayExceedLimit(boolean may) {
        mayExceedLimit = may;
    }

    /**
     * Checks that at least half of that quarter is left. A script calls this method before it adds data with its first write.
     *
     * @throws CommandException if the script could soon be stopped halfway
     */
    public void checkRoomToFinish() {
        long limit = limit();
        if (dataBytes() - limit > Math.max(MIN_CHECKED_BYTES, limit / EXCESS_DIVISOR / 2)) {
            throw outOfMemory(MIN_CHECKED_BYTES);
        }
    }

    /** Returns how often a write has needed more than was reserved, since this instance was created. */
    public long shortages() {
        return shortages;
    }

    /** Returns the bytes that the last such write needed. */
    public long lastShortageBytes() {
        return lastShortageBytes;
    }

    /** Asks for a larger reservation, for a write that is likely to need it. */
    public void expectShortage() {
        shortages++;
    }

    private long heap() {
        return settings.get().heapSize();
    }

    /** Returns the estimated size of the data in bytes. */
    public long dataBytes() {
        return dataBytes.getAsLong();
    }

    /** Whether the data can grow by this many bytes, and still leave a tenth of the heap until its limit. */
    public boolean hasAmpleRoomFor(long bytes) {
        return bytes + heap() / 10 <= growthLimit();
    }

    /** Returns the number of bytes by which the data may grow before it fills half of the heap. */
    private long growthLimit() {
        long limit = limit();
        return limit == Long.MAX_VALUE
                ? limit
                : Math.min(limit + (mayExceedLimit ? limit / EXCESS_DIVISOR : 0) - dataBytes(), roomBesideWaste());
    }

    private long roomBesideWaste() {
        long limit = dataLimit();
        return countsWaste && limit != Long.MAX_VALUE
                ? limit + (countsRegionEnds ? limit / 8 * 3 : limit / 2) - dataBytes() - waste.bytes(countsRegionEnds)
                : Long.MAX_VALUE;
    }

    private long limit() {
        return needsReservation.getAsBoolean()
                ? Math.min(dataLimit(), settings.get().grants().reserved())
                : dataLimit();
    }

    /** Returns half of the heap, without the data of other groups. */
    private long dataLimit() {
        return Math.min(
                heap() == 0 ? Long.MAX_VALUE : heap() / 2,
                settings.get().grants().heapLimit());
    }

    /**
     * Returns the number of bytes that a command may allocate temporarily. The limit is never zero, so that reads and
     * deletes keep working.
     */
    private long temporaryLimit() {
        return Math.max(growthLimit(), heap() / 16);
    }

    /** Returns the maximum size of a string that a command builds, or of a command that a script builds. */
    public long maxStringBytes() {
        return temporaryLimit() / STRING_COPIES;
    }

    /** Returns the maximum length of Lua source code. The limit ignores the data, because a script may be compiled again later. */
    public long maxSourceBytes(WriteContext context) {
        return heap() == 0 || CommandVersionGate.isBeforeRedis8(context)
                ? Long.MAX_VALUE
                : Math.max(MIN_SOURCE_LIMIT_BYTES, heap() / HEAP_PER_SOURCE_BYTE);
    }

    /**
     * Checks that there is memory to compile a script or library.
     *
     * @throws CommandException if the source code is too long
     */
    public void checkSource(WriteContext context, byte[] source) {
        long limit = maxSourceBytes(context);
        if (source.length > limit) {
            throw new LimitException("OOM the script is too long to compile: the limit is " + (limit >> 10)
                    + " KB. Pass its data as arguments, or start all nodes with a larger heap (-Xmx)");
        }
    }

    /**
     * Checks that the data may grow by this many bytes. A command calls this method before it adds data.
     *
     * @throws CommandException if there is not enough memory
     */
    public void checkGrowth(long bytes) {
        checkFurtherGrowth(0, bytes);
    }

    /** Like {@link #checkGrowth}, for a command that has already added some bytes. */
    public void checkFurtherGrowth(long added, long more) {
        if (added + more >= MIN_CHECKED_BYTES && more > growthLimit()) {
            throw outOfMemory(more);
        }
    }

    /** Like {@link #checkGrowth}, for a string whose length changes. */
    public void checkStringGrowth(int before, long after) {
        if (after > before) {
            checkGrowth(STRING_COPIES * after - before);
        }
    }

    /** Like {@link #checkGrowth}, for a copy of an existing value. */
    public void checkCopy(LongSupplier size) {
        // Otherwise any value fits, and measuring a value takes as long as copying it.
        if (growthLimit() < dataBytes()) {
            checkGrowth(size.getAsLong());
        }
    }

    /**
     * Checks that a command may allocate this many bytes for temporary use while it runs.
     *
     * @throws CommandException if there is not enough memory
     */
    public void checkTemporary(long bytes) {
        if (bytes >= MIN_CHECKED_BYTES && bytes > temporaryLimit()) {
            throw outOfMemory(bytes);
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
        if (elements.size() < 2 || heap() == 0) {
            return;
        }
        long bytes = elements.stream().mapToLong(length::applyAsInt).sum()
                + (long) REPLY_PART_OVERHEAD_BYTES * parts * elements.size();
        long limit = maxReplyBytes();
        if (bytes >= MIN_CHECKED_BYTES && bytes > limit) {
            throw new LimitException("OOM too many elements for one reply: the limit is " + (limit >> 20)
                    + " MB, counting " + REPLY_PART_OVERHEAD_BYTES * parts + " more bytes for each. Pop fewer at once");
        }
    }

    private long maxReplyBytes() {
        return Math.min(heap() / 10, MAX_REPLY_BYTES);
    }

    /** Like {@link #checkPop}, for the {@linkplain WriteContext#replyBytes reply} of a write that can be undone. */
    void checkReply(long bytes) {
        if (heap() != 0 && bytes > maxReplyBytes()) {
            throw new LimitException(
                    "OOM the reply is too long: for a write, the limit is " + (maxReplyBytes() >> 20)
                            + " MB, counting 64 more bytes for each element. Ask for less at once, or read and delete in separate commands");
        }
    }

    /**
     * Checks that the heap holds the data together with what a transaction or script has overwritten. Deleting does not change that sum.
     *
     * @param initialBytes the size of the data and its waste at the start of the transaction or script
     */
    void checkUndoLog(long initialBytes, long currentBytes, long undoBytes) {
        long limit = undoBytes < MIN_CHECKED_UNDO_BYTES ? Long.MAX_VALUE : limit();
        if (limit != Long.MAX_VALUE
                && currentBytes + waste.bytes(true) + undoBytes
                        > Math.max(initialBytes, limit + limit / EXCESS_DIVISOR) + limit / 8) {
            shortages++;
            lastShortageBytes = undoBytes;
            throw new LimitException(
                    "OOM this script or transaction changes too much at once: the heap has no room for the "
                            + (undoBytes >> 20)
                            + " MB that could undo it. Split it, or start all nodes with a larger heap (-Xmx)");
        }
    }

    private LimitException outOfMemory(long needed) {
        if (needed > roomBesideWaste() && needed <= dataLimit() - dataBytes()) {
            return new LimitException(
                    "OOM this command needs too much memory: the data has many long values, which take up to"
                            + " twice their length. Work on fewer elements, delete something, or start all nodes with a larger heap (-Xmx)");
        }
        if (settings.get().grants().isEmpty()) {
            return exceedsHeap();
        }
        long free = Math.max(0, dataLimit() - dataBytes());
        if (needed > free) {
            return new LimitException(
                    "OOM this command needs too much memory: the data of all shards and groups of a node"
                            + " may fill half of the heap, of which " + (free >> 20)
                            + " MB are free. Work on fewer elements, delete"
                            + " something, add nodes, or start all nodes with a larger heap (-Xmx)");
        }
        shortages++;
        lastShortageBytes = needed;
        return new LimitException(
                "OOM this command needs more than its shard's or group's part of half of the heap. The"
                        + " nodes now enlarge that part: try again in a second, or work on fewer elements");
    }

    private LimitException exceedsHeap() {
        if (countsRegionEnds && mayExceedLimit) {
            return new LimitException(
                    "OOM this script needs too much memory: with what it has written, the data would fill "
                            + (dataBytes() >> 20) + " MB of a heap of " + (heap() >> 20)
                            + " MB. Write less at once, delete something, or start all nodes with a larger heap (-Xmx)");
        }
        return new LimitException("OOM this command needs too much memory: together with the data ("
                + (dataBytes() >> 20) + " MB), the limit is half of the heap, " + (heap() >> 21)
                + " MB. Work on fewer elements, delete something, or start all nodes with a larger heap (-Xmx)");
    }

    /** Returns a new counter for the elements that a command collects. */
    public AllocationCounter newCounter() {
        return new AllocationCounter();
    }

    /** Counts the memory of the elements that a command collects before it replies with them or stores them. */
    public final class AllocationCounter {
        private long bytes;
        private long limit;

        private AllocationCounter() {}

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
                throw outOfMemory(bytes);
            }
            count(length);
        }

        /** Counts an element by its length without checking the limit. */
        public void count(long length) {
            bytes += length + ELEMENT_OVERHEAD_BYTES;
        }

        /** Whether the next element would be refused. A command that may return fewer elements stops at this point. */
        public boolean isFull() {
            if (bytes >= MIN_CHECKED_BYTES && limit == 0) {
                limit = temporaryLimit();
            }
            return bytes >= MIN_CHECKED_BYTES && bytes > limit;
        }

        /**
         * Like {@link CommandHeapGuard#checkGrowth}, for all counted elements. The elements are in memory twice until the command ends.
         */
        public void checkGrowth() {
            CommandHeapGuard.this.checkGrowth(2 * bytes);
        }
    }
}
