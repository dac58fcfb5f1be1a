package dev.huck.system.campaign;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RespTestClient;
import dev.huck.harness.RespTestClient.ErrorReply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A client that writes throughout a mix what the clients of a cycle do not: expiries, large values, commands across
 * slots, scripts and collections. It records its strings, so that the cluster and a restore can be checked against them.
 */
final class MixWriter implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 5_000;
    private static final int LONG_TIMEOUT_MILLIS = 60_000;
    private static final int PAUSE_MILLIS = 100;
    private static final int SMALL = 20;
    private static final int MEGABYTE = 1 << 20;

    /** Values above this size are written less often, so that no mix writes more bytes than another. */
    private static final int MAX_MEAN_VALUE_BYTES = 400_000;

    private final Mix mix;
    private final ClusterProcesses cluster;
    private final MixJournal journal;
    private final Random random;
    private final List<TimedWrite> writes = Collections.synchronizedList(new ArrayList<>());
    private final Thread thread = new Thread(this::run, "mix-writer");
    private volatile boolean stopped;
    private long storedBytes;
    private int number;

    MixWriter(Mix mix, ClusterProcesses cluster, MixJournal journal) {
        this.mix = mix;
        this.cluster = cluster;
        this.journal = journal;
        this.random = new Random(mix.seed());
        thread.setDaemon(true);
    }

    void start() {
        thread.start();
    }

    private void run() {
        while (!stopped) {
            Object[] nodes = cluster.nodes().toArray();
            NodeProcess node = (NodeProcess) nodes[random.nextInt(nodes.length)];
            try (RespTestClient wire = new RespTestClient(node.host(), node.port(), TIMEOUT_MILLIS)) {
                for (int i = 0; i < 10 && !stopped; i++) {
                    writeNext(wire);
                    pause();
                }
            } catch (IOException e) {
                pause();
            }
        }
    }

    private static void pause() {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS));
    }

    private void writeNext(RespTestClient wire) throws IOException {
        String key = "mix:" + ++number;
        String value = TimedWrite.value(key, SMALL);
        int which = random.nextInt(8);
        long now = System.currentTimeMillis();
        switch (random.nextInt(12)) {
            case 0, 1 -> set(wire, List.of(key), SMALL, true, "SET", key, value, "PX", TimedWrite.TTL_MILLIS);
            case 2, 3 -> set(wire, List.of(key), SMALL, true, "SET", key, value, "PXAT", now + TimedWrite.TTL_MILLIS);
            case 4 -> {
                String other = "{" + key + "}:2";
                set(wire, List.of(key, other), SMALL, false, "MSET", key, value, other, TimedWrite.value(other, SMALL));
            }
            case 5 -> {
                if (random.nextInt(mix.valueBytes()) < MAX_MEAN_VALUE_BYTES) {
                    setLarge(wire, key);
                }
            }
            case 6 -> call(wire, "HSET", "hash:" + which, "field" + number % 50, value);
            case 7 -> call(wire, "XADD", "stream:" + which, "MAXLEN", 20, "*", "field", value);
            case 8 -> call(wire, "ZINCRBY", "zset:" + which, 1, "member" + number % 50);
            case 9 -> call(wire, "EVAL", "return redis.call('RPUSH', KEYS[1], ARGV[1])", 1, "list:" + which, value);
            default -> set(wire, List.of(key), SMALL, false, "SET", key, value);
        }
    }

    /** Large values get new keys until they fill a sixteenth of the heap, and then overwrite one key. */
    private void setLarge(RespTestClient wire, String key) throws IOException {
        int length = mix.valueBytes() / 2 + random.nextInt(mix.valueBytes() / 2);
        String value = TimedWrite.value(key, length);
        storedBytes += length;
        if (storedBytes < (long) mix.heapMegabytes() * MEGABYTE / 16) {
            set(wire, List.of(key), length, false, "SET", key, value);
        } else {
            call(wire, "SET", "large", value);
        }
    }

    private void set(RespTestClient wire, List<String> keys, int length, boolean expires, Object... words)
            throws IOException {
        long sent = System.currentTimeMillis();
        long acknowledged = TimedWrite.NEVER;
        try {
            call(wire, words);
            acknowledged = System.currentTimeMillis();
        } finally {
            for (String key : keys) {
                writes.add(new TimedWrite(key, length, expires, keys.size() > 1, sent, acknowledged));
            }
        }
    }

    private void call(RespTestClient wire, Object... words) throws IOException {
        check(words[0], wire.call(words));
    }

    /** Throws for any error. One that no fault explains is also a violation: the data is far smaller than the heap. */
    private void check(Object command, Object reply) throws IOException {
        if (reply instanceof ErrorReply error) {
            if (!RespTestClient.isTransient(error.message()) && !error.message().startsWith("LOADING ")) {
                journal.violation(command + " was refused: " + error.message());
            }
            throw new IOException(error.message());
        }
    }

    /** Overwrites one key with a sixth of the heap, which is more than the backlog and the log hold. */
    void writeManyMegabytes(List<NodeProcess> nodes) throws Exception {
        for (int i = 0; i < mix.heapMegabytes() / 6; i++) {
            String value = TimedWrite.value("megabyte:" + i, MEGABYTE);
            repeatUntilDone(nodes, List.<Object[]>of(new Object[] {"SET", "megabyte", value}));
            // The archive may leave a gap if writes come faster than its queue is emptied.
            Thread.sleep(200);
        }
    }

    /** Sends a transaction of a few kilobytes whose results, taken whole, have about 40 MB. */
    void writeLargeTransaction(List<NodeProcess> nodes) throws Exception {
        for (int batch = 0; batch < 10; batch++) {
            List<Object> words = new ArrayList<>(List.of("ZADD", "{large}source"));
            for (int member = batch * 500; member < (batch + 1) * 500; member++) {
                words.addAll(List.of(member, TimedWrite.value("member:" + member, 200)));
            }
            repeatUntilDone(nodes, List.<Object[]>of(words.toArray()));
        }
        List<Object[]> transaction = new ArrayList<>();
        transaction.add(new Object[] {"MULTI"});
        transaction.addAll(Collections.nCopies(40, new Object[] {"ZUNIONSTORE", "{large}copy", 1, "{large}source"}));
        transaction.add(new Object[] {"EXEC"});
        repeatUntilDone(nodes, transaction);
    }

    private void repeatUntilDone(List<NodeProcess> nodes, List<Object[]> commands) throws Exception {
        Object name = commands.get(commands.size() - 1)[0];
        List<NodeProcess> order = new ArrayList<>(nodes);
        Polling.until(name + " still fails", () -> {
            Collections.rotate(order, 1);
            NodeProcess node = order.get(0);
            try (RespTestClient wire = new RespTestClient(node.host(), node.port(), LONG_TIMEOUT_MILLIS)) {
                for (Object reply : wire.pipeline(commands)) {
                    check(name, reply);
                }
            }
            return null;
        });
    }

    List<TimedWrite> writes() {
        return List.copyOf(writes);
    }

    /** Stops writing, and waits for the last command. */
    void stop() throws InterruptedException {
        stopped = true;
        thread.join();
    }

    @Override
    public void close() {
        stopped = true;
    }
}
