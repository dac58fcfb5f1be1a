package dev.huck.bench.scenarios.support;

import dev.huck.bench.cluster.ServerUnderTest;
import dev.huck.bench.load.LoadGenerator;
import dev.huck.bench.load.LoadResult;
import dev.huck.bench.load.LoadSpec;
import dev.huck.bench.load.protocol.LoadOperationMix;
import dev.huck.harness.Await;
import java.io.IOException;
import java.util.List;

/**
 * A load of SET commands, as used by the scenarios.
 *
 * @param size the size of a value, in bytes
 * @param rate SETs per second; 0 for as many as the server can handle
 */
public record SetCommandLoad(int connections, int pipeline, int size, long keys, double rate) {
    /** The load of the base case of {@code huck-bench cluster}. */
    public static final SetCommandLoad BASE = new SetCommandLoad(50, 16, 100, 100_000, 0);

    private static final double FILL_RUN_SECONDS = 0.1;
    private static final double LEAD_IN_SECONDS = 0.2;

    public SetCommandLoad withConnections(int otherConnections, int otherPipeline) {
        return new SetCommandLoad(otherConnections, otherPipeline, size, keys, rate);
    }

    public SetCommandLoad withKeys(long otherKeys) {
        return new SetCommandLoad(connections, pipeline, size, otherKeys, rate);
    }

    /** Sets each key once. The operation is retried, because a new cluster on a busy host may change its leader. */
    public void fill(ServerUnderTest server) throws IOException {
        Await.retrying("server that accepts " + keys + " keys", () -> run(server, true, FILL_RUN_SECONDS));
    }

    /** Sets each key once, in random order, and measures that. */
    public LoadResult setEachKey(ServerUnderTest server) throws IOException {
        return LoadGenerator.runForEachKey(spec(server, false, FILL_RUN_SECONDS), server.resourceMonitor());
    }

    /** Warms up a new server while its JVMs compile. */
    public void warmUp(ServerUnderTest server, double seconds) throws IOException {
        Await.retrying("server to warm up", () -> run(server, false, seconds));
    }

    public LoadResult run(ServerUnderTest server, double seconds) throws IOException {
        return run(server, false, seconds);
    }

    private LoadResult run(ServerUnderTest server, boolean fill, double seconds) throws IOException {
        return LoadGenerator.run(spec(server, fill, seconds), server.resourceMonitor());
    }

    /**
     * Returns this load with its connections spread over several addresses. The measurement begins after a short lead-in,
     * in which a node with shards opens the routes of the new connections.
     */
    public LoadSpec spec(List<String> targets, double seconds) {
        return spec(targets, false, LEAD_IN_SECONDS, seconds);
    }

    private LoadSpec spec(ServerUnderTest server, boolean fill, double seconds) throws IOException {
        return spec(List.of(server.address()), fill, 0, seconds);
    }

    private LoadSpec spec(List<String> targets, boolean fill, double warmUp, double seconds) {
        return new LoadSpec(
                targets, connections, pipeline, LoadOperationMix.SET, size, keys, fill, warmUp, seconds, rate, null);
    }
}
