package dev.huck.bench.load;

import dev.huck.bench.load.protocol.LoadOperationMix;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of a load: its targets, connections, command, keys, duration and rate.
 *
 * @param targets server addresses as {@code host:port} or {@code tls://host:port}; connections are assigned to them
 *     round-robin
 * @param connections the total number of connections, over all targets
 * @param pipeline the maximum number of pending operations per connection
 * @param size the size of a value, in bytes
 * @param keys number of different keys
 * @param fill whether to set each key once first, so that GETs find it
 * @param warmup seconds of load before the measurement starts
 * @param seconds the duration of the measurement
 * @param rate operations started per second, whether or not earlier ones are answered; 0 for as many as the server can
 *     handle: each connection sends a full pipeline, and the next one when all replies have arrived
 * @param consistency the read consistency level if the target is Huck; null to leave it unchanged
 */
public record LoadSpec(
        List<String> targets,
        int connections,
        int pipeline,
        LoadOperationMix command,
        int size,
        long keys,
        boolean fill,
        double warmup,
        double seconds,
        double rate,
        @Nullable String consistency) {

    /** Validates the parameters. */
    public LoadSpec {
        targets = List.copyOf(targets);
        require(!targets.isEmpty(), "there is no target");
        for (String target : targets) {
            require(target.matches(".+:\\d+"), "not host:port: " + target);
        }
        require(connections > 0 && pipeline > 0 && keys > 0, "connections, pipeline and keys must be at least 1");
        require(size >= 0 && warmup >= 0 && rate >= 0, "size, warm-up and rate must not be negative");
        require(
                rate == 0 || command != LoadOperationMix.SET_WAITAOF,
                "set_waitaof sends whole pipelines: omit the rate");
        require(seconds > 0, "the duration must be above 0");
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }
}
