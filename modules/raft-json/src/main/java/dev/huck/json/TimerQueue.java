package dev.huck.json;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import java.io.DataInput;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state of a service's timers: the pending calls, in order of time and then id.
 *
 * <p>The encoded form is: the length of the rest (4 bytes), the last id (8), {@link #singleTimerTicks} (4), and for each
 * timer its id (8), its time (8) and its command as in a log entry.
 */
final class TimerQueue {
    // The limits decide the outcome of logged writes, so changing them would change a replay.
    static final int MAX_TIMERS = 250_000;
    static final int MAX_COMMAND_BYTES = 32 << 20;

    private static final int HEADER_BYTES = Long.BYTES + Integer.BYTES;
    private static final int TIMER_BYTES = 2 * Long.BYTES;

    /** A pending call, which is due at a replicated time in nanoseconds since the epoch. */
    record Timer(long id, long due, Command command) {}

    private final NavigableSet<Timer> inOrder =
            new TreeSet<>(Comparator.comparingLong(Timer::due).thenComparingLong(Timer::id));
    private final Map<Long, Timer> byId = new HashMap<>();
    private long lastId;
    private int singleTimerTicks;
    private int commandBytes;

    /** The encoded form, until the next change. It is never modified, so commits and snapshots share it. */
    private byte @Nullable [] encoded;

    /** Whether a timer was ever added. The queue must be saved from then on, so that no id is issued twice. */
    boolean isUsed() {
        return lastId > 0;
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

    @Nullable
    Timer first() {
        return inOrder.isEmpty() ? null : inOrder.first();
    }

    Stream<Timer> stream() {
        return inOrder.stream();
    }

    /**
     * Adds a timer, and returns its id.
     *
     * @throws CommandException if the queue is full
     */
    long add(long due, Command command) {
        if (byId.size() >= MAX_TIMERS || command.encodedLength() > MAX_COMMAND_BYTES - commandBytes) {
            throw new CommandException("ERR a service can have at most " + MAX_TIMERS + " pending timers, with "
                    + (MAX_COMMAND_BYTES >> 20) + " MiB of arguments: cancel timers, or let one timer do more work");
        }
        put(new Timer(++lastId, due, command));
        return lastId;
    }

    private void put(Timer timer) {
        inOrder.add(timer);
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
        inOrder.remove(timer);
        commandBytes -= timer.command().encodedLength();
        encoded = null;
        return true;
    }

    /** Returns the encoded form, which the caller must not modify. */
    byte[] encode() {
        if (encoded == null) {
            int length = HEADER_BYTES + TIMER_BYTES * byId.size() + commandBytes;
            ByteBuffer out = ByteBuffer.allocate(Integer.BYTES + length);
            out.putInt(length).putLong(lastId).putInt(singleTimerTicks);
            for (Timer timer : inOrder) {
                timer.command().encode(out.putLong(timer.id()).putLong(timer.due()));
            }
            encoded = out.array();
        }
        return encoded;
    }

    static TimerQueue read(DataInput in) throws IOException {
        int length = in.readInt();
        if (length < HEADER_BYTES || length > HEADER_BYTES + TIMER_BYTES * MAX_TIMERS + MAX_COMMAND_BYTES) {
            throw new IOException("the saved timers are damaged: their length is " + length);
        }
        byte[] bytes = new byte[length];
        in.readFully(bytes);
        ByteBuffer content = ByteBuffer.wrap(bytes);
        TimerQueue queue = new TimerQueue();
        queue.lastId = content.getLong();
        queue.singleTimerTicks = content.getInt();
        try {
            while (content.hasRemaining()) {
                queue.put(new Timer(content.getLong(), content.getLong(), Command.decode(content)));
            }
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            throw new IOException("the saved timers are damaged", e);
        }
        return queue;
    }
}
