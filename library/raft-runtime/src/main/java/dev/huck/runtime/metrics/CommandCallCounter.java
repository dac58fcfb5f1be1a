package dev.huck.runtime.metrics;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Counts the calls of one command. The state machine thread, which answers nearly all commands, has its own tally and
 * takes no lock. State machine thread only, unless stated otherwise.
 */
public final class CommandCallCounter {
    /** The beginnings of the errors with which a command is refused before it runs. */
    private static final List<String> REJECTIONS = List.of(
            "BUSY ",
            "CLUSTERDOWN ",
            "ERR ACL failure in script: ",
            "ERR Can't execute ",
            "ERR Command not allowed inside a transaction",
            "ERR The user executing the script ",
            "ERR This Redis command is not allowed from script",
            "ERR Write commands are not allowed ",
            "ERR Wrong number of args ",
            "ERR not done: ",
            "ERR wrong number of arguments ",
            "MOVED ",
            "NOAUTH ",
            "NOPERM ",
            "READONLY ",
            "TRY ");

    private final CallTally machineThread = new CallTally();
    /** Guarded by itself. */
    private final CallTally connectionThreads = new CallTally();

    private final boolean runsScript;

    /** @param runsScript whether an {@code OOM} error comes from a nested command, so that the command did run */
    CommandCallCounter(boolean runsScript) {
        this.runsScript = runsScript;
    }

    /**
     * Counts a call.
     *
     * @param error the error reply; null if the call succeeded
     * @return whether the command was executed, and so has a latency
     */
    public boolean count(@Nullable String error) {
        return count(machineThread, error);
    }

    /** Records the latency of a number of executed calls. */
    public void addLatency(long nanos, int times) {
        machineThread.addLatency(nanos, times);
    }

    /** Counts a call that a connection's thread has answered. Thread-safe. */
    public void countOnConnectionThread(long nanos, @Nullable String error) {
        synchronized (connectionThreads) {
            if (count(connectionThreads, error)) {
                connectionThreads.addLatency(nanos, 1);
            }
        }
    }

    private boolean count(CallTally tally, @Nullable String error) {
        if (error != null && isRejection(error)) {
            tally.rejected++;
            return false;
        }
        tally.calls++;
        tally.failed += error == null ? 0 : 1;
        return true;
    }

    private boolean isRejection(String error) {
        return error.startsWith("OOM ") ? !runsScript : REJECTIONS.stream().anyMatch(error::startsWith);
    }

    /** Returns a copy of the counts of all threads. */
    CallTally total() {
        CallTally total = new CallTally();
        total.add(machineThread);
        synchronized (connectionThreads) {
            total.add(connectionThreads);
        }
        return total;
    }

    long calls() {
        synchronized (connectionThreads) {
            return machineThread.calls + connectionThreads.calls;
        }
    }

    void reset() {
        machineThread.clear();
        synchronized (connectionThreads) {
            connectionThreads.clear();
        }
    }
}
