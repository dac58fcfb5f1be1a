package dev.huck.system.campaign;

import dev.huck.harness.NodeProcess;
import dev.huck.harness.RespTestClient;
import dev.huck.system.campaign.RecordedOperation.CommandType;
import dev.huck.system.campaign.RecordedOperation.Completion;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A client thread that writes and reads until it is stopped. Writes go to the leader, as do the reads of even-numbered
 * clients. Each odd-numbered client reads from one fixed node, even a faulty one, because stale reads would show there.
 */
final class WorkloadClient {
    /**
     * How the clients of a cycle behave.
     *
     * @param timeoutMillis how long a client waits for a reply
     * @param maxThinkMillis the longest pause between two commands
     * @param retryMillis the pause after a command was refused
     * @param clusterAddress the address at which every third client connects to a node, such as a cluster port
     */
    record Profile(
            int timeoutMillis, int maxThinkMillis, int retryMillis, Function<NodeProcess, String> clusterAddress) {
        static final Profile FAST = new Profile(1_000, 8, 5, NodeProcess::address);
    }

    private final Profile profile;
    private final int number;
    private final WorkloadGenerator keys;
    private final Supplier<List<NodeProcess>> nodes;
    private final OperationHistory history;
    private final Random random;
    private final NodeConnection leaderConnection = new NodeConnection();
    private final NodeConnection readConnection;
    private final Thread thread;
    private volatile boolean stopped;
    private volatile Throwable failure;
    private int nextNode;

    /** A connection and the address of its node. */
    private static final class NodeConnection {
        RespTestClient wire;
        String address = "";

        /** Closes the connection. The next command goes to {@code next}, or to any node if {@code next} is empty. */
        void disconnect(String next) {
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

    WorkloadClient(
            int number,
            WorkloadGenerator keys,
            Supplier<List<NodeProcess>> nodes,
            OperationHistory history,
            Profile profile,
            long seed) {
        this.profile = profile;
        this.number = number;
        this.keys = keys;
        this.nodes = nodes;
        this.history = history;
        this.random = new Random(seed);
        this.nextNode = number;
        this.readConnection = number % 2 == 0 ? leaderConnection : new NodeConnection();
        this.thread = new Thread(this::run, "client-" + number);
        thread.setDaemon(true);
        thread.start();
    }

    private void run() {
        try {
            while (!stopped) {
                WorkloadGenerator.Request request = keys.next(random);
                call(request, request.kind() == CommandType.GET ? readConnection : leaderConnection);
                sleep(random.nextInt(profile.maxThinkMillis()));
            }
        } catch (RuntimeException | Error e) {
            failure = e;
        } finally {
            leaderConnection.disconnect("");
            readConnection.disconnect("");
        }
    }

    /**
     * Sends a command until it is answered or its outcome is unknown. A command that was definitely refused is sent
     * again.
     */
    private void call(WorkloadGenerator.Request request, NodeConnection connection) {
        while (!stopped) {
            if (!connect(connection)) {
                continue;
            }
            String node = connection.address;
            long called = System.nanoTime();
            Object reply;
            try {
                reply = connection.wire.call(request.words());
            } catch (IOException e) {
                connection.disconnect("");
                recordOperation(request, node, called, Long.MAX_VALUE, Completion.UNKNOWN, "");
                return;
            }
            if (!(reply instanceof RespTestClient.ErrorReply error)) {
                String output = reply == null || reply.equals("OK") ? "" : reply.toString();
                recordOperation(request, node, called, System.nanoTime(), Completion.DONE, output);
                return;
            }
            if (!isRefused(error.message(), connection)) {
                recordOperation(request, node, called, Long.MAX_VALUE, Completion.UNKNOWN, "");
                return;
            }
        }
    }

    private boolean connect(NodeConnection connection) {
        if (connection.wire != null) {
            return true;
        }
        if (connection.address.isEmpty()) {
            List<NodeProcess> all = nodes.get();
            // A read-only connection always goes to the same node.
            int which = connection == leaderConnection ? nextNode++ : number;
            NodeProcess node = all.get(Math.floorMod(which, all.size()));
            connection.address = number % 3 == 2 ? profile.clusterAddress().apply(node) : node.address();
        }
        int colon = connection.address.lastIndexOf(':');
        String host = connection.address.substring(0, colon);
        try {
            connection.wire = new RespTestClient(
                    host, Integer.parseInt(connection.address.substring(colon + 1)), profile.timeoutMillis());
            return keys.group().isEmpty() || selectGroup(connection);
        } catch (IOException e) {
            connection.disconnect("");
            sleep(profile.retryMillis());
            return false;
        }
    }

    private boolean selectGroup(NodeConnection connection) throws IOException {
        if (connection.wire.call("RAFT", "GROUP", "USE", keys.group()) instanceof RespTestClient.ErrorReply error) {
            isRefused(error.message(), connection);
            return false;
        }
        return true;
    }

    private void recordOperation(
            WorkloadGenerator.Request request,
            String node,
            long called,
            long returned,
            Completion outcome,
            String output) {
        // A read without a reply tells the checker nothing, so it is not recorded.
        if (outcome == Completion.DONE || request.kind() != CommandType.GET) {
            history.add(new RecordedOperation(
                    number, node, request.kind(), request.key(), request.value(), called, returned, outcome, output));
        }
    }

    /**
     * Whether an error guarantees that the command was not and will not be executed. Also disconnects, and follows a
     * redirect.
     */
    private boolean isRefused(String error, NodeConnection connection) {
        if (error.startsWith("TRY ")) {
            connection.disconnect(error.substring(4));
            return true;
        }
        if (error.startsWith("MOVED ")) {
            connection.disconnect(error.substring(error.lastIndexOf(' ') + 1));
            sleep(profile.retryMillis());
            return true;
        }
        connection.disconnect("");
        if (error.startsWith("CLUSTERDOWN ") || error.startsWith("LOADING ") || error.startsWith("BUSY ")) {
            sleep(profile.retryMillis());
            return true;
        }
        if (error.startsWith("UNKNOWN ")) {
            return false;
        }
        throw new IllegalStateException("unexpected error reply: " + error);
    }

    private static void sleep(int millis) {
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
