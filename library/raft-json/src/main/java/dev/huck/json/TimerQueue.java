package dev.huck.json;

import dev.huck.btree.CapturedTree;
import dev.huck.btree.ReadableTree;
import dev.huck.btree.WritableTree;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.TimeCorrection;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state of a service's timers: the pending calls, in order of time and then id. The timers for dates have an order
 * of their own, because they follow the time of day. In the tree, a timer's kind, time and id lead to its command, and its id to that key.
 *
 * <p>The encoded form is: the length of the rest (4 bytes), the last id (8), {@link #singleTimerTicks} (4), and for each
 * timer its id (8; negated for a date), its time (8) and its command as in a log entry. While methods are refused, {@link #REFUSED_METHODS}, their
 * number (4) and their names come first. Beyond the limits, {@link #COUNTED} and the number of timers (4) take the place of the length,
 * and each command has its length (4) in front. In a commit of tables on disk, {@link #STORED} takes that place, and the size of the commands (8)
 * and a reference to the tree take that of the timers.
 */
final class TimerQueue {
    // The limits of a service without tables. They decide the outcome of logged writes, so changing them would change a
    // replay.
    static final int MAX_TIMERS = 250_000;
    static final int MAX_COMMAND_BYTES = 32 << 20;

    /** The calls of timers are refused later than those of clients, because nobody repeats them. */
    private static final double TIMER_CALL_FACTOR = 1.5;
    /** Running calls may exceed the limits up to this factor. */
    private static final int RESERVE_FACTOR = 2;

    /** What {@link #estimatedBytes} counts for a timer at most, beside its command. */
    static final int MAX_OVERHEAD_BYTES = 80;

    private static final int REFUSED_METHODS = -1;
    private static final int COUNTED = -4;
    private static final int STORED = -5;

    /** Precedes a refused method's name if timers may not call the method either. No command has a space in its name. */
    private static final String FOR_TIMERS = "timer ";

    private static final int HEADER_BYTES = Long.BYTES + Integer.BYTES;
    private static final int TIMER_BYTES = 2 * Long.BYTES;
    private static final int MAX_LENGTH =
            HEADER_BYTES + RESERVE_FACTOR * (TIMER_BYTES * MAX_TIMERS + MAX_COMMAND_BYTES);

    // The first bytes of the tree's keys.
    private static final byte[] DELAYS = {0};
    private static final byte[] DATES = {1};
    private static final byte[] IDS = {2};

    /**
     * A pending call.
     *
     * @param due in nanoseconds since the epoch
     * @param isDate whether that is a time of day; otherwise it is a replicated time
     */
    record Timer(long id, long due, boolean isDate, Command command) {
        /** Returns the replicated time at which the call is due, given the lead of that time. */
        long dueWith(long leadNanos) {
            return isDate ? Math.min(due, Long.MAX_VALUE - leadNanos) + leadNanos : due;
        }

        private static Timer of(ReadableTree.Entry entry) {
            ByteReader key = new ByteReader(entry.key());
            boolean isDate = key.readByte() == DATES[0];
            long due = key.readLong();
            return new Timer(key.readLong(), due, isDate, Command.decode(ByteBuffer.wrap(entry.value())));
        }
    }

    /** The pending timers, live or captured. */
    record View(ReadableTree tree) {
        /** Returns the timers with a delay and then those for a date, each kind in order. */
        Stream<Timer> stream() {
            return tree.stream(DELAYS, IDS).map(Timer::of);
        }

        long size() {
            return tree.size() / 2;
        }

        /** Returns the timers of one kind that follow a time and an id, in order. */
        Iterator<Timer> after(boolean isDate, long due, long id) {
            return tree.stream(keyOf(isDate, due, id + 1), isDate ? IDS : DATES)
                    .map(Timer::of)
                    .iterator();
        }

        @Nullable
        Timer find(long id) {
            byte[] key = tree.get(keyOfId(id));
            return key == null ? null : Timer.of(new ReadableTree.Entry(key, Objects.requireNonNull(tree.get(key))));
        }
    }

    /** The queue at one log index, which any thread may read until it is released. */
    record Captured(
            CapturedTree tree, long lastId, int singleTimerTicks, long commandBytes, List<String> refusedMethods) {
        Stream<Timer> stream() {
            return new View(tree).stream();
        }

        void writeTo(DataOutput out) throws IOException {
            if (!refusedMethods.isEmpty()) {
                out.writeInt(REFUSED_METHODS);
                out.writeInt(refusedMethods.size());
                for (String name : refusedMethods) {
                    out.writeUTF(name);
                }
            }
            if (tree.isReference()) {
                out.writeInt(STORED);
                out.writeLong(lastId);
                out.writeInt(singleTimerTicks);
                out.writeLong(commandBytes);
                tree.writeReference(out);
                return;
            }
            long count = tree.size() / 2;
            long length = HEADER_BYTES + TIMER_BYTES * count + commandBytes;
            boolean isCounted = length > MAX_LENGTH;
            if (isCounted) {
                out.writeInt(COUNTED);
            }
            out.writeInt((int) (isCounted ? count : length));
            out.writeLong(lastId);
            out.writeInt(singleTimerTicks);
            for (var each = tree.iterator(DELAYS, IDS, false); each.hasNext(); ) {
                ReadableTree.Entry entry = each.next();
                Timer timer = Timer.of(entry);
                out.writeLong(timer.isDate ? -timer.id : timer.id);
                out.writeLong(timer.due);
                if (isCounted) {
                    out.writeInt(entry.value().length);
                }
                out.write(entry.value());
            }
        }
    }

    private final Transaction transaction;
    private final WritableTree tree;
    private final View view;

    /** The methods that have filled the queue, or added to the full queue. Empty while the queue has room. */
    private final SortedSet<String> refusedMethods = new TreeSet<>();

    private long lastId;
    private int singleTimerTicks;
    private long commandBytes;

    TimerQueue(Transaction transaction) {
        this.transaction = transaction;
        tree = transaction.newTree();
        view = new View(tree);
    }

    /** Frees the space of a queue that is given up. */
    void discard() {
        tree.clear();
    }

    int size() {
        return (int) view.size();
    }

    long commandBytes() {
        return commandBytes;
    }

    long estimatedBytes() {
        return tree.estimatedBytes();
    }

    long lastId() {
        return lastId;
    }

    /** Returns how many of the following ticks run only one timer, to find the timer that made a tick fail. */
    int singleTimerTicks() {
        return singleTimerTicks;
    }

    void singleTimerTicks(int ticks) {
        singleTimerTicks = ticks;
    }

    /** Returns the timer that is due first, given the lead of replicated time. */
    @Nullable
    Timer first(long leadNanos) {
        if (tree.size() == 0) {
            return null;
        }
        Timer delay = first(DELAYS, DATES);
        Timer date = first(DATES, IDS);
        Comparator<Timer> order = Comparator.comparingLong((Timer timer) -> timer.dueWith(leadNanos))
                .thenComparingLong(Timer::id);
        return date == null || (delay != null && order.compare(delay, date) < 0) ? delay : date;
    }

    private @Nullable Timer first(byte[] from, byte[] to) {
        Iterator<ReadableTree.Entry> entries = tree.iterator(from, to, false);
        return entries.hasNext() ? Timer.of(entries.next()) : null;
    }

    View view() {
        return view;
    }

    /** Captures the timers, and adds what must be released. */
    View capture(List<CapturedTree> views) {
        CapturedTree captured = tree.capture();
        views.add(captured);
        return new View(captured);
    }

    Captured capture() {
        return new Captured(tree.capture(), lastId, singleTimerTicks, commandBytes, List.copyOf(refusedMethods));
    }

    /** Lets no delay count a jump of the time. */
    void moveDelays(TimeCorrection correction) {
        CapturedTree before = tree.capture();
        before.stream(DELAYS, DATES)
                .map(Timer::of)
                .forEach(timer -> put(new Timer(timer.id, correction.move(timer.due), false, timer.command)));
        before.release();
    }

    /**
     * Adds a timer as the builds before 1.0.0 did, and returns its id.
     *
     * @throws CommandException if the queue is full
     */
    long add(long due, Command command) {
        if (size() >= MAX_TIMERS || command.encodedLength() > MAX_COMMAND_BYTES - commandBytes) {
            throw new CommandException("ERR a service can have at most " + MAX_TIMERS + " pending timers, with "
                    + (MAX_COMMAND_BYTES >> 20) + " MiB of arguments: cancel timers, or let one timer do more work");
        }
        return addWithoutLimit(due, false, command);
    }

    /** Adds a timer even if the queue is full, so that the running call can finish. Returns the timer's id. */
    long addUsingReserve(long due, boolean isDate, Command command) {
        if (size() >= RESERVE_FACTOR * MAX_TIMERS
                || command.encodedLength() > RESERVE_FACTOR * MAX_COMMAND_BYTES - commandBytes) {
            // Only an Error makes the cluster undo what the call has changed so far.
            throw new AssertionError(
                    "a call has scheduled timers beyond " + RESERVE_FACTOR + " times the limit of " + limits());
        }
        return addWithoutLimit(due, isDate, command);
    }

    long addWithoutLimit(long due, boolean isDate, Command command) {
        put(new Timer(lastId + 1, due, isDate, command));
        return ++lastId;
    }

    private static String limits() {
        return MAX_TIMERS + " pending timers, or " + (MAX_COMMAND_BYTES >> 20) + " MiB of their arguments";
    }

    private boolean hasReached(double factor) {
        return size() >= factor * MAX_TIMERS || commandBytes >= factor * MAX_COMMAND_BYTES;
    }

    /**
     * Refuses a method from now on, if its call has enlarged the queue up to a limit or beyond. Only a timer's call can get the
     * method refused for timers, because a method with which clients start a timer may be that which the timer repeats.
     */
    void refuseIfGrown(String method, boolean isTimerCall, int sizeBefore, long bytesBefore) {
        if ((size() >= MAX_TIMERS && size() > sizeBefore)
                || (commandBytes >= MAX_COMMAND_BYTES && commandBytes > bytesBefore)) {
            refusedMethods.add(method);
            if (isTimerCall) {
                refusedMethods.add(FOR_TIMERS + method);
            }
        }
    }

    /** Throws a {@link CommandException} if a client's call of a method must not begin. */
    void admitWrite(String method) {
        if (!refusedMethods.isEmpty() && refusedMethods.contains(method)) {
            throw new CommandException(
                    "TIMERSFULL '" + method + "' adds timers, and the service has reached its limit of " + limits()
                            + "; nothing was done: try again when timers have run or are cancelled");
        }
    }

    /** Like {@link #admitWrite}, for a timer's call. */
    void admitTimer(String method) {
        if (hasReached(TIMER_CALL_FACTOR) && refusedMethods.contains(FOR_TIMERS + method)) {
            admitWrite(method);
        }
    }

    private static byte[] keyOf(boolean isDate, long due, long id) {
        return new ByteWriter()
                .write(isDate ? DATES : DELAYS)
                .writeLong(due)
                .writeLong(id)
                .toByteArray();
    }

    private static byte[] keyOfId(long id) {
        return new ByteWriter().write(IDS).writeLong(id).toByteArray();
    }

    private void beforeChange() {
        transaction.requireRoom();
        long idBefore = lastId;
        long bytesBefore = commandBytes;
        transaction
                .undoLog()
                .onRollBack(
                        () -> {
                            lastId = idBefore;
                            commandBytes = bytesBefore;
                        },
                        0);
    }

    /** Adds a timer, or replaces the one with its id. */
    void put(Timer timer) {
        beforeChange();
        byte[] key = keyOf(timer.isDate, timer.due, timer.id);
        removeCommand(tree.getAndPut(keyOfId(timer.id), key));
        ByteBuffer command = ByteBuffer.allocate(timer.command.encodedLength());
        timer.command.encode(command);
        tree.add(key, command.array());
        transaction.count((long) MAX_OVERHEAD_BYTES + command.capacity());
        commandBytes += command.capacity();
    }

    private void removeCommand(byte @Nullable [] key) {
        if (key != null) {
            commandBytes -= Objects.requireNonNull(tree.remove(key)).length;
        }
    }

    /** Returns false if no such timer is pending. */
    boolean remove(long id) {
        beforeChange();
        byte[] key = tree.remove(keyOfId(id));
        removeCommand(key);
        transaction.count(key == null ? 0 : MAX_OVERHEAD_BYTES);
        if (key != null && !hasReached(1)) {
            refusedMethods.clear();
        }
        return key != null;
    }

    /** Fills this empty queue from the encoded form, whose first four bytes the caller has read. */
    void read(int first, DataInput in) throws IOException {
        int length = first;
        if (first == REFUSED_METHODS) {
            for (int left = in.readInt(); left > 0; left--) {
                refusedMethods.add(in.readUTF());
            }
            length = in.readInt();
        }
        if (length != COUNTED && length != STORED && (length < HEADER_BYTES || length > MAX_LENGTH)) {
            throw new IOException("the saved timers are damaged: their length is " + length);
        }
        int count = length == COUNTED ? in.readInt() : 0;
        lastId = in.readLong();
        singleTimerTicks = in.readInt();
        if (length == STORED) {
            commandBytes = in.readLong();
            tree.readReference(in);
            return;
        }
        try {
            for (; count > 0; count--) {
                putSaved(
                        in.readLong(),
                        in.readLong(),
                        ByteBuffer.wrap(JsonMachine.readGrowing(in, new byte[0], in.readInt())));
            }
            ByteBuffer rest = ByteBuffer.wrap(JsonMachine.readGrowing(in, new byte[0], length - HEADER_BYTES));
            while (rest.hasRemaining()) {
                putSaved(rest.getLong(), rest.getLong(), rest);
            }
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            throw new IOException("the saved timers are damaged", e);
        }
    }

    private void putSaved(long signedId, long due, ByteBuffer command) {
        put(new Timer(Math.abs(signedId), due, signedId < 0, Command.decode(command)));
    }
}
