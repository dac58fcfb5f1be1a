package dev.huck.engine.ratis;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.apache.ratis.server.RaftServer.Division;
import org.slf4j.LoggerFactory;

/**
 * Prevents a deadlock of Ratis 3.3.0. A listener that receives its promotion holds the division's lock while it waits
 * for its election timer's thread to end, and that thread takes the same lock after each timeout. A listener never
 * stands for election, so the thread can end in advance. The promotion starts a new one.
 */
final class ListenerTimer {
    private static final String THREAD_NAME_SUFFIX = "-FollowerState";
    private static final int SPARE_THREAD_SLOTS = 64;

    private ListenerTimer() {}

    /** Ends the election timer of a division that has just started, if the division is a listener. */
    static void stop(Division division) {
        if (!stopIfRunning(division) && division.getInfo().isListener()) {
            LoggerFactory.getLogger("dev.huck.raft").warn("can't find Ratis's thread {}", threadName(division));
        }
    }

    /** Ends the election timer of a listener, and returns whether there was such a timer. */
    static boolean stopIfRunning(Division division) {
        ThreadGroup group = division.getThreadGroup();
        Thread[] threads = new Thread[group.activeCount() + SPARE_THREAD_SLOTS];
        group.enumerate(threads);
        String name = threadName(division);
        List<Thread> timers = Arrays.stream(threads)
                .filter(Objects::nonNull)
                .filter(thread -> thread.getName().equals(name))
                .toList();
        // The role is read last: a promotion changes the role before it starts the voter's timer, which must run.
        if (!division.getInfo().isListener()) {
            return false;
        }
        timers.forEach(Thread::interrupt);
        return !timers.isEmpty();
    }

    private static String threadName(Division division) {
        return division.getMemberId() + THREAD_NAME_SUFFIX;
    }
}
