package dev.huck.json;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.TimeCorrection;
import java.io.DataInput;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state of a service's timers: the pending calls, in order of time and then id. The timers for dates have an order
 * of their own, because they follow the time of day.
 *
 * <p>The encoded form is: the length of the rest (4 bytes), the last id (8), {@link #singleTimerTicks} (4), and for each
 * timer its id (8; negated for a date), its time (8) and its command as in a log entry. While methods are refused, {@link #REFUSED_METHODS}, their
 * number (4) and their names come first.
 */
final class TimerQueue {
    // The limits decide the outcome of logged writes, so changing them would change a replay.
    static final int MAX_TIMERS = 250_000;
    static final int MAX_COMMAND_BYTES = 32 << 20;

    /** The calls of timers are refused later than those of clients, because nobody repeats them. */
    private static final double TIMER_CALL_FACTOR = 1.5;
    /** Running calls may exceed the limits up to this factor. */
    private static final int RESERVE_FACTOR = 2;
    /** Older builds refuse this value as a length. */
    private static final int REFUSED_METHODS = -1;

    /** Precedes a refused method's name if timers may not call the method either. No command has a space in its name. */
    private static final String FOR_TIMERS = "timer ";

    private static final int HEADER_BYTES = Long.BYTES + Integer.BYTES;
    private static final int TIMER_BYTES = 2 * Long.BYTES;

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
    }

    private final NavigableSet<Timer> delays = new TreeSet<>(order(0));
    private final NavigableSet<Timer> dates = new TreeSet<>(order(0));
    private final Map<Long, Timer> byId = new HashMap<>();
    /** The methods that have filled the queue, or added to the full queue. Empty while the queue has room. */
    private final SortedSet<String> refusedMethods = new TreeSet<>();

    private long lastId;
    private int singleTimerTicks;
    private int commandBytes;

    /** The encoded form, until the next change. It is never modified, so commits and snapshots share it. */
    private byte @Nullable [] encoded;

    /** Whether a timer was ever added. The queue must be saved from then on, so that no id is issued twice. */
    boolean isUsed() {
        return lastId > 0;
    }

    int size() {
        return byId.size();
    }

    int commandBytes() {
        return commandBytes;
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
        encoded = null;
    }

    private static Comparator<Timer> order(long leadNanos) {
        return Comparator.comparingLong((Timer timer) -> timer.dueWith(leadNanos))
                .thenComparingLong(Timer::id);
    }

    /** Returns the timer that is due first, given the lead of replicated time. */
    @Nullable
    Timer first(long leadNanos) {
        Timer delay = delays.isEmpty() ? null : delays.first();
        Timer date = dates.isEmpty() ? null : dates.first();
        return date == null || (delay != null && order(leadNanos).compare(delay, date) < 0) ? delay : date;
    }

    /** Returns the timers in the same order on every node. */
    Stream<Timer> stream() {
        return Stream.concat(delays.stream(), dates.stream());
    }

    /** Lets no delay count a jump of the time. */
    void moveDelays(TimeCorrection correction) {
        List<Timer> before = List.copyOf(delays);
        delays.clear();
        for (Timer timer : before) {
            commandBytes -= timer.command().encodedLength();
            put(new Timer(timer.id(), correction.move(timer.due()), false, timer.command()));
        }
    }

    /**
     * Adds a timer as released builds do, and returns its id.
     *
     * @throws CommandException if the queue is full
     */
    long add(long due, Command command) {
        if (byId.size() >= MAX_TIMERS || command.encodedLength() > MAX_COMMAND_BYTES - commandBytes) {
            throw new CommandException("ERR a service can have at most " + MAX_TIMERS + " pending timers, with "
                    + (MAX_COMMAND_BYTES >> 20) + " MiB of arguments: cancel timers, or let one timer do more work");
        }
        put(new Timer(++lastId, due, false, command));
        return lastId;
    }

    /** Adds a timer even if the queue is full, so that the running call can finish. Returns the timer's id. */
    long addUsingReserve(long due, boolean isDate, Command command) {
        if (size() >= RESERVE_FACTOR * MAX_TIMERS
                || command.encodedLength() > RESERVE_FACTOR * MAX_COMMAND_BYTES - commandBytes) {
            // Only an Error makes the cluster undo what the call has changed so far.
            throw new AssertionError(
                    "a call has scheduled timers beyond " + RESERVE_FACTOR + " times the limit of " + limits());
        }
        put(new Timer(++lastId, due, isDate, command));
        return lastId;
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
    void refuseIfGrown(String method, boolean isTimerCall, int sizeBefore, int bytesBefore) {
        if ((size() >= MAX_TIMERS && size() > sizeBefore)
                || (commandBytes >= MAX_COMMAND_BYTES && commandBytes > bytesBefore)) {
            refusedMethods.add(method);
            if (isTimerCall) {
                refusedMethods.add(FOR_TIMERS + method);
            }
            encoded = null;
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

    private void put(Timer timer) {
        (timer.isDate() ? dates : delays).add(timer);
        byId.put(timer.id(), timer);
        commandBytes += timer.command().encodedLength();
        encoded = null;
    }

    /** Returns false if no such timer is pending. */
    boolean remove(long id) {
        Timer timer = byId.remove(id);
        if (timer == null) {
            return false;
        }
        (timer.isDate() ? dates : delays).remove(timer);
        commandBytes -= timer.command().encodedLength();
        if (!hasReached(1)) {
            refusedMethods.clear();
        }
        encoded = null;
        return true;
    }

    /** Returns the encoded form, which the caller must not modify. */
    byte[] encode() {
        if (encoded == null) {
            int length = HEADER_BYTES + TIMER_BYTES * byId.size() + commandBytes;
            byte[] refused = encodeRefusedMethods();
            ByteBuffer out =
                    ByteBuffer.allocate(refused.length + Integer.BYTES + length).put(refused);
            out.putInt(length).putLong(lastId).putInt(singleTimerTicks);
            stream().forEachOrdered(timer -> timer.command()
                    .encode(out.putLong(timer.isDate() ? -timer.id() : timer.id())
                            .putLong(timer.due())));
            encoded = out.array();
        }
        return encoded;
    }

    private byte[] encodeRefusedMethods() {
        if (refusedMethods.isEmpty()) {
            return new byte[0];
        }
        ByteBuffer out = ByteBuffer.allocate(2 * Integer.BYTES
                + refusedMethods.stream()
                        .mapToInt(name -> Short.BYTES + name.length())
                        .sum());
        out.putInt(REFUSED_METHODS).putInt(refusedMethods.size());
        refusedMethods.forEach(
                name -> out.putShort((short) name.length()).put(name.getBytes(StandardCharsets.US_ASCII)));
        return out.array();
    }

    /** Reads the encoded form, whose first four bytes the caller has read. */
    static TimerQueue read(int first, DataInput in) throws IOException {
        TimerQueue queue = new TimerQueue();
        int length = first;
        if (first == REFUSED_METHODS) {
            for (int left = in.readInt(); left > 0; left--) {
                queue.refusedMethods.add(in.readUTF());
            }
            length = in.readInt();
        }
        if (length < HEADER_BYTES
                || length > HEADER_BYTES + RESERVE_FACTOR * (TIMER_BYTES * MAX_TIMERS + MAX_COMMAND_BYTES)) {
            throw new IOException("the saved timers are damaged: their length is " + length);
        }
        byte[] bytes = new byte[length];
        in.readFully(bytes);
        ByteBuffer content = ByteBuffer.wrap(bytes);
        queue.lastId = content.getLong();
        queue.singleTimerTicks = content.getInt();
        try {
            while (content.hasRemaining()) {
                long id = content.getLong();
                queue.put(new Timer(Math.abs(id), content.getLong(), id < 0, Command.decode(content)));
            }
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            throw new IOException("the saved timers are damaged", e);
        }
        return queue;
    }
}
