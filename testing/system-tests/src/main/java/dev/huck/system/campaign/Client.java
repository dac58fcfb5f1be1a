package dev.huck.system.campaign;

import dev.huck.harness.NodeProcess;
import dev.huck.harness.Wire;
import dev.huck.system.campaign.Call.Kind;
import dev.huck.system.campaign.Call.Outcome;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;

/**
 * A client thread that writes and reads until it is stopped. Writes go to the leader, as do the reads of even-numbered
 * clients. Each odd-numbered client reads from one fixed node, even a faulty one, because stale reads would show there.
 */
final class Client {
    private static final int TIMEOUT_MILLIS = 1_000;
    private static final int MOST_REST_MILLIS = 8;
    private static final int RETRY_MILLIS = 5;

    private final int number;
    private final Keys keys;
    private final Supplier<List<NodeProcess>> nodes;
    private final History history;
    private final Random random;
    private final Line leading = new Line();
    private final Line reading;
    private final Thread thread;
    private volatile boolean stopped;
    private volatile Throwable failure;
    private int turn;

    /** A connection and the address of its node. */
    private static final class Line {
        Wire wire;
        String address = "";

        /** Closes the connection. The next command goes to {@code next}, or to any node if {@code next} is empty. */
        void leave(String next) {
            address = next;
            if (wire != null) {
                try {
                    wire.close();
                } catch (IOException e) {
                    // The connection is dropped either way.
                }
                wire = null;
            }
        }
    }

    Client(int number, Keys keys, Supplier<List<NodeProcess>> nodes, History history, long seed) {
        this.number = number;
        this.keys = keys;
        this.nodes = nodes;
        this.history = history;
        this.random = new Random(seed);
        this.turn = number;
        this.reading = number % 2 == 0 ? leading : new Line();
        this.thread = new Thread(this::run, "client-" + number);
        thread.setDaemon(true);
        thread.start();
    }

    private void run() {
        try {
            while (!stopped) {
                Keys.Ask ask = keys.next(random);
                call(ask, ask.kind() == Kind.GET ? reading : leading);
                rest(random.nextInt(MOST_REST_MILLIS));
            }
        } catch (RuntimeException | Error e) {
            failure = e;
        } finally {
            leading.leave("");
            reading.leave("");
        }
    }

    /**
     * Sends a command until it is answered or its outcome is unknown. A command that was definitely refused is sent
     * again.
     */
    private void call(Keys.Ask ask, Line line) {
        while (!stopped) {
            if (!connect(line)) {
                continue;
            }
            String node = line.address;
            long called = System.nanoTime();
            Object reply;
            try {
                reply = line.wire.call(ask.words());
            } catch (IOException e) {
                line.leave("");
                note(ask, node, called, Long.MAX_VALUE, Outcome.UNKNOWN, "");
                return;
            }
            if (!(reply instanceof Wire.Failure error)) {
                String output = reply == null || reply.equals("OK") ? "" : reply.toString();
                note(ask, node, called, System.nanoTime(), Outcome.DONE, output);
                return;
            }
            if (!isRefused(error.message(), line)) {
                note(ask, node, called, Long.MAX_VALUE, Outcome.UNKNOWN, "");
                return;
            }
        }
    }

    private boolean connect(Line line) {
        if (line.wire != null) {
            return true;
        }
        if (line.address.isEmpty()) {
            List<NodeProcess> all = nodes.get();
            // A read-only connection always goes to the same node.
            int which = line == leading ? turn++ : number;
            line.address = all.get(Math.floorMod(which, all.size())).address();
        }
        int colon = line.address.lastIndexOf(':');
        String host = line.address.substring(0, colon);
        try {
            line.wire = new Wire(host, Integer.parseInt(line.address.substring(colon + 1)), TIMEOUT_MILLIS);
            return true;
        } catch (IOException e) {
            line.leave("");
            rest(RETRY_MILLIS);
            return false;
        }
    }

    private void note(Keys.Ask ask, String node, long called, long returned, Outcome outcome, String output) {
        // A read without a reply tells the checker nothing, so it is not recorded.
        if (outcome == Outcome.DONE || ask.kind() != Kind.GET) {
            history.add(new Call(number, node, ask.kind(), ask.key(), ask.value(), called, returned, outcome, output));
        }
    }

    /**
     * Whether an error guarantees that the command was not and will not be executed. Also disconnects, and follows a
     * redirect.
     */
    private static boolean isRefused(String error, Line line) {
        if (error.startsWith("TRY ")) {
            line.leave(error.substring(4));
            return true;
        }
        line.leave("");
        if (error.startsWith("CLUSTERDOWN ") || error.startsWith("BUSY ")) {
            rest(RETRY_MILLIS);
            return true;
        }
        if (error.startsWith("UNKNOWN ")) {
            return false;
        }
        throw new IllegalStateException("unexpected error reply: " + error);
    }

    private static void rest(int millis) {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Tells the client to stop after its current command, without waiting. */
    void stop() {
        stopped = true;
    }

    /** Returns the exception that ended the client early, or null. */
    Throwable failure() {
        return failure;
    }

    /** Waits until the client's thread has ended. */
    void join() throws InterruptedException {
        thread.join();
    }
}
