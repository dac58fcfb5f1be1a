package dev.huck.bench.scenarios.stage;

import dev.huck.bench.cluster.Server;
import dev.huck.bench.load.Generator;
import dev.huck.bench.load.Load;
import dev.huck.bench.load.LoadResult;
import dev.huck.bench.load.protocol.Mix;
import dev.huck.harness.Await;
import java.io.IOException;
import java.util.List;

/**
 * A load of SET commands, as used by the scenarios.
 *
 * @param size the size of a value, in bytes
 * @param rate SETs per second; 0 for as many as the server can handle
 */
public record Sets(int connections, int pipeline, int size, long keys, double rate) {
    /** The load of the base case of {@code huck-bench cluster}. */
    public static final Sets BASE = new Sets(50, 16, 100, 100_000, 0);

    private static final double MOMENT = 0.1;
    /** A fixed-rate measurement is valid only if the server answers at least this fraction of the requested rate. */
    private static final double ENOUGH = 0.95;

    public Sets through(int otherConnections, int otherPipeline) {
        return new Sets(otherConnections, otherPipeline, size, keys, rate);
    }

    public Sets over(long otherKeys) {
        return new Sets(connections, pipeline, size, otherKeys, rate);
    }

    public Sets of(int otherSize) {
        return new Sets(connections, pipeline, otherSize, keys, rate);
    }

    public Sets at(double otherRate) {
        return new Sets(connections, pipeline, size, keys, otherRate);
    }

    /** Sets each key once. The operation is retried, because a new cluster on a busy host may change its leader. */
    public void fill(Server server) throws IOException {
        Await.retrying("server that accepts " + keys + " keys", () -> run(server, true, MOMENT));
    }

    /** Warms up a new server while its JVMs compile. */
    public void settle(Server server, double seconds) throws IOException {
        Await.retrying("server to warm up", () -> run(server, false, seconds));
    }

    public LoadResult run(Server server, double seconds) throws IOException {
        return run(server, false, seconds);
    }

    /** CPU time of the server per SET, in microseconds. */
    public double micros(Server server, double seconds) throws IOException {
        LoadResult result = run(server, seconds);
        if (result.perSecond() < ENOUGH * rate) {
            throw new IOException(
                    "the load was %,.0f SETs per second, but only %,.0f were answered, so the result is not valid"
                            .formatted(rate, result.perSecond()));
        }
        return result.usage().serverMicros();
    }

    private LoadResult run(Server server, boolean fill, double seconds) throws IOException {
        Load load = new Load(
                List.of(server.address()), connections, pipeline, Mix.SET, size, keys, fill, 0, seconds, rate, null);
        return Generator.run(load, server.watch());
    }
}
