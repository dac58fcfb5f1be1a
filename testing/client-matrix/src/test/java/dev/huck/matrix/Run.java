package dev.huck.matrix;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs one client on its own thread, pushing consecutive numbers, and records the successes and errors that the
 * client's caller sees.
 */
final class Run implements AutoCloseable {
    /** The phases of the test: clients connect, leadership is transferred, and the leader is killed. */
    enum Phase {
        CONNECT,
        HAND_OVER,
        KILL
    }

    private static final long PAUSE_MILLIS = 50;

    /** The successes, errors and longest gap that a client's caller saw in one phase. */
    static final class Seen {
        int done;
        final List<String> errors = new ArrayList<>();
        long gapNanos;

        /** The longest time between two successes, in milliseconds. */
        String gap() {
            return done == 0 ? "never" : "" + TimeUnit.NANOSECONDS.toMillis(gapNanos);
        }
    }

    final Row row;
    final String key;
    private final Map<Phase, Seen> seen = new EnumMap<>(Phase.class);
    private final List<Long> acknowledged = new ArrayList<>();
    private final Thread thread;
    private Phase phase = Phase.CONNECT;
    private String complaints = "";
    private boolean writes = true;
    private volatile boolean isOver;
    private volatile @Nullable Pusher pusher;

    Run(Row row, List<String> nodes) {
        this.row = row;
        this.key = "shop:" + row.client().replaceAll("[^a-zA-Z0-9-]+", "-") + ":" + row.mode();
        thread = new Thread(() -> work(nodes), key);
        thread.setDaemon(true);
        thread.start();
    }

    private void work(List<String> nodes) {
        try (Pusher client = row.opener().open(row.mode(), key, nodes)) {
            pusher = client;
            writes = client.writes();
            long last = System.nanoTime();
            for (long number = 1; !isOver; number++) {
                try {
                    client.push(number);
                    last = done(number, last);
                } catch (Exception e) {
                    failed(e);
                }
                complained(client.complaints());
                Thread.sleep(PAUSE_MILLIS);
            }
        } catch (Exception e) {
            failed(e);
        }
    }

    private synchronized long done(long number, long last) {
        long now = System.nanoTime();
        Seen current = seen(phase);
        current.done++;
        if (phase != Phase.CONNECT) {
            current.gapNanos = Math.max(current.gapNanos, now - last);
        }
        acknowledged.add(number);
        notifyAll();
        return now;
    }

    private synchronized void failed(Exception e) {
        if (!isOver) {
            seen(phase).errors.add(String.valueOf(e.getMessage()));
            notifyAll();
        }
    }

    private synchronized void complained(String text) {
        if (phase == Phase.CONNECT) {
            complaints += text;
        } else if (!text.isEmpty()) {
            System.out.print(key + " says: " + text); // The output may explain why the client's program has exited.
        }
    }

    /** Starts or restarts a phase with empty statistics. */
    synchronized void enter(Phase next) {
        phase = next;
        seen.put(next, new Seen());
    }

    /**
     * Waits until the client has pushed the given number of times in the current phase.
     *
     * @param end the deadline, in terms of {@link System#nanoTime}
     */
    synchronized boolean awaitDone(int count, long end) throws InterruptedException {
        while (seen(phase).done < count) {
            long left = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime());
            if (left <= 0) {
                return false;
            }
            wait(left);
        }
        return true;
    }

    synchronized Seen seen(Phase in) {
        return seen.computeIfAbsent(in, none -> new Seen());
    }

    /**
     * Returns the longest time between two successful writes in a phase; empty if the client wrote nothing in that
     * phase.
     */
    synchronized Optional<Duration> writeGap(Phase in) {
        return writes && seen(in).done > 0 ? Optional.of(Duration.ofNanos(seen(in).gapNanos)) : Optional.empty();
    }

    synchronized String complaints() {
        return complaints.strip();
    }

    /** How many of the acknowledged numbers are not in the list. */
    synchronized int lost(List<?> list) {
        Set<Object> there = new HashSet<>(list);
        return !writes
                ? 0
                : (int) acknowledged.stream()
                        .filter(number -> !there.contains("" + number))
                        .count();
    }

    static int doneTwice(List<?> list) {
        return list.size() - new HashSet<>(list).size();
    }

    @Override
    public void close() {
        isOver = true;
        try {
            thread.join(5_000);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        Pusher left = pusher;
        if (thread.isAlive() && left != null) {
            left.close();
            thread.interrupt();
        }
    }
}
