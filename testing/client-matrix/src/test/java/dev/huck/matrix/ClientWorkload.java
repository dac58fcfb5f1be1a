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
final class ClientWorkload implements AutoCloseable {
    /** The phases of the test: clients connect, leadership is transferred, and the leader is killed. */
    enum FailoverPhase {
        CONNECT,
        HAND_OVER,
        KILL
    }

    private static final long PAUSE_MILLIS = 50;

    /** The successes, errors and longest gap that a client's caller saw in one phase. */
    static final class PhaseStats {
        int done;
        final List<String> errors = new ArrayList<>();
        long gapNanos;

        /** The longest time between two successes, in milliseconds. */
        String gap() {
            return done == 0 ? "never" : "" + TimeUnit.NANOSECONDS.toMillis(gapNanos);
        }
    }

    final RedisClientMatrixRow row;
    final String key;
    private final Map<FailoverPhase, PhaseStats> stats = new EnumMap<>(FailoverPhase.class);
    private final List<Long> acknowledged = new ArrayList<>();
    private final Thread thread;
    private FailoverPhase phase = FailoverPhase.CONNECT;
    private String warnings = "";
    private boolean writes = true;
    private volatile boolean isStopped;
    private volatile @Nullable ListPushClient pusher;

    ClientWorkload(RedisClientMatrixRow row, List<String> nodes) {
        this(row, nodes, PAUSE_MILLIS);
    }

    ClientWorkload(RedisClientMatrixRow row, List<String> nodes, long pauseMillis) {
        this.row = row;
        this.key = "shop:" + row.client().replaceAll("[^a-zA-Z0-9-]+", "-") + ":" + row.mode();
        thread = new Thread(() -> pushLoop(nodes, pauseMillis), key);
        thread.setDaemon(true);
        thread.start();
    }

    private void pushLoop(List<String> nodes, long pauseMillis) {
        try (ListPushClient client = row.connector().open(row.mode(), key, nodes)) {
            pusher = client;
            writes = client.writes();
            long last = System.nanoTime();
            for (long number = 1; !isStopped; number++) {
                try {
                    client.push(number);
                    last = recordSuccess(number, last);
                } catch (Exception e) {
                    recordError(e);
                }
                recordWarnings(client.takeWarnings());
                Thread.sleep(pauseMillis);
            }
        } catch (Exception e) {
            recordError(e);
        }
    }

    private synchronized long recordSuccess(long number, long last) {
        long now = System.nanoTime();
        PhaseStats current = stats(phase);
        current.done++;
        if (phase != FailoverPhase.CONNECT) {
            current.gapNanos = Math.max(current.gapNanos, now - last);
        }
        acknowledged.add(number);
        notifyAll();
        return now;
    }

    private synchronized void recordError(Exception e) {
        if (!isStopped) {
            stats(phase).errors.add(String.valueOf(e.getMessage()));
            notifyAll();
        }
    }

    private synchronized void recordWarnings(String text) {
        if (phase == FailoverPhase.CONNECT) {
            warnings += text;
        } else if (!text.isEmpty()) {
            System.out.print(key + " says: " + text); // The output may explain why the client's program has exited.
        }
    }

    /** Starts or restarts a phase with empty statistics. */
    synchronized void enter(FailoverPhase next) {
        phase = next;
        stats.put(next, new PhaseStats());
    }

    /**
     * Waits until the client has pushed the given number of times in the current phase.
     *
     * @param end the deadline, in terms of {@link System#nanoTime}
     */
    synchronized boolean awaitDone(int count, long end) throws InterruptedException {
        while (stats(phase).done < count) {
            long left = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime());
            if (left <= 0) {
                return false;
            }
            wait(left);
        }
        return true;
    }

    synchronized PhaseStats stats(FailoverPhase in) {
        return stats.computeIfAbsent(in, none -> new PhaseStats());
    }

    /**
     * Returns the longest time between two successful writes in a phase; empty if the client wrote nothing in that
     * phase.
     */
    synchronized Optional<Duration> writeGap(FailoverPhase in) {
        return writes && stats(in).done > 0 ? Optional.of(Duration.ofNanos(stats(in).gapNanos)) : Optional.empty();
    }

    synchronized String warnings() {
        return warnings.strip();
    }

    /** How many of the acknowledged numbers are not in the list. */
    synchronized int countLost(List<?> list) {
        Set<Object> there = new HashSet<>(list);
        return !writes
                ? 0
                : (int) acknowledged.stream()
                        .filter(number -> !there.contains("" + number))
                        .count();
    }

    static int countDuplicates(List<?> list) {
        return list.size() - new HashSet<>(list).size();
    }

    @Override
    public void close() {
        isStopped = true;
        try {
            thread.join(5_000);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        ListPushClient left = pusher;
        if (thread.isAlive() && left != null) {
            left.close();
            thread.interrupt();
        }
    }
}
