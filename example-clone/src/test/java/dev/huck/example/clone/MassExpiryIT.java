package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RespTestClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Lets all keys of a three-node cluster expire within one second while a client writes.
 * {@code -Dhuck.expiry.keys=1000000} runs the full size. The test prints the latency of the slowest write, which is
 * meaningful only on an idle host.
 */
@Tag("long")
class MassExpiryIT {
    private static final boolean IS_FULL_SIZE = System.getProperty("huck.expiry.keys") != null;
    private static final int KEYS = Integer.getInteger("huck.expiry.keys", 10_000);
    private static final int BATCH = 2_000;

    private static final String FILL =
            "for i = tonumber(ARGV[1]), tonumber(ARGV[2]) do redis.call('SET', 'key:' .. i, i, 'PXAT', ARGV[3] + i % 1000) end";

    @TempDir
    Path folder;

    @Test
    void expiredKeysAreRemovedInTheBackgroundWhileWritesContinue() throws Exception {
        try (ClusterProcesses cluster = ClusterProcesses.withStableLeader(folder)) {
            if (IS_FULL_SIZE) {
                cluster.jvm(null);
            }
            NodeProcess leader = cluster.grow(3).awaitLeader();
            try (RespTestClient wire = new RespTestClient(leader.port())) {
                // The duration of the first fill determines how far in the future the expiry times must be.
                long start = System.currentTimeMillis();
                fill(wire, start + Duration.ofDays(1).toMillis());
                long now = System.currentTimeMillis();
                long first = now + 2 * (now - start);
                fill(wire, first);
                assertTrue(!IS_FULL_SIZE || System.currentTimeMillis() < first, "keys expired before all were set");
                Thread.sleep(Math.max(0, first - System.currentTimeMillis()));
                writeUntilAllAreGone(wire, first);
            }
            cluster.awaitCaughtUp();
            for (NodeProcess node : cluster.nodes()) {
                assertEquals(
                        "keys=1,expires=0,avg_ttl=0,subexpiry=0",
                        node.info("keyspace").get("db0"));
            }
        }
    }

    private static void fill(RespTestClient wire, long firstDeadline) throws IOException {
        for (int from = 0; from < KEYS; from += BATCH) {
            assertEquals(null, wire.call("EVAL", FILL, 0, from, Math.min(KEYS, from + BATCH) - 1, firstDeadline));
        }
    }

    private static void writeUntilAllAreGone(RespTestClient wire, long firstDeadline) throws IOException {
        long writes = 0;
        long longest = 0;
        long passed;
        Object left;
        do {
            long start = System.nanoTime();
            assertEquals(++writes, wire.call("INCR", "writes"));
            left = wire.call("DBSIZE");
            longest = Math.max(longest, System.nanoTime() - start);
            passed = System.currentTimeMillis() - firstDeadline;
            assertTrue(passed < ClusterProcesses.TIMEOUT.toMillis(), left + " keys are left");
        } while (!left.equals(1L));
        System.out.printf(
                "%d keys were removed %d ms after the first deadline; the slowest of %d writes took %d ms%n",
                KEYS, passed, writes, Duration.ofNanos(longest).toMillis());
    }
}
