package dev.huck.transport.redcon.client;

import dev.huck.raft.api.Command;
import java.util.concurrent.TimeUnit;

/**
 * The state of {@code CLIENT PAUSE}, which delays the commands of this node's clients for a given time. As in Redis,
 * overlapping pauses combine to the later end and the stricter mode.
 */
final class ClientPause {
    /** A node's answer to another node's {@code CLIENT PAUSE} or {@code CLIENT UNPAUSE}. */
    static final String CONFIRMED = "OK";

    private static final long MAX_PAUSE_MILLIS = TimeUnit.DAYS.toMillis(10_000);

    private boolean isOn;
    private boolean isForAll;
    private long until;

    /**
     * Begins a pause, or extends the current pause.
     *
     * @param millis the duration of the pause
     * @param all whether reads are paused as well as writes
     */
    synchronized void begin(long millis, boolean all) {
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(Math.min(millis, MAX_PAUSE_MILLIS));
        isForAll = all || (remainingNanos() > 0 && isForAll);
        until = remainingNanos() > 0 && until - end > 0 ? until : end;
        isOn = true;
    }

    synchronized void end() {
        isOn = false;
    }

    private synchronized long remainingNanos() {
        return isOn ? until - System.nanoTime() : 0;
    }

    private synchronized boolean isForAll() {
        return isForAll;
    }

    /** Returns how long a command must still wait, in nanoseconds; 0 if the pause does not apply to it. */
    long remainingNanos(RespDispatcher conversation, Command command) {
        long left = remainingNanos();
        boolean ends = command.count() == 1 && command.name().equals("client") && command.is(0, "unpause");
        return left > 0 && !ends && (isForAll() || conversation.writes(command)) ? left : 0;
    }
}
