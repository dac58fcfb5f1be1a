package dev.huck.bench.report;

import dev.huck.bench.load.protocol.LoadOperationMix;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.Durability;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * One benchmark case: a server configuration and the load on it. Reports and JSON files call a benchmark case a cell.
 *
 * @param durability Huck's durability level; for redis-server, it selects the comparable {@code appendfsync}
 * @param backend the log store of three nodes of Huck, {@link #RATIS} for that engine, or {@link #REDIS} for one redis-server
 * @param consistency the read consistency level; null for loads without reads, and for redis-server
 * @param size the size of a value, in bytes
 */
public record BenchmarkCase(
        Durability durability,
        String backend,
        LoadOperationMix command,
        @Nullable Consistency consistency,
        int connections,
        int pipeline,
        int size) {
    /** The backend name of benchmark cases that measure redis-server. */
    public static final String REDIS = "redis-server";

    /** The backend name of benchmark cases that measure the Apache Ratis engine, which has its own log. */
    public static final String RATIS = "ratis";

    /** The base case, from which the other benchmark cases vary one factor at a time. */
    public static final BenchmarkCase BASE =
            new BenchmarkCase(Durability.HIGH, "segment", LoadOperationMix.SET, null, 50, 16, 100);

    /** Returns the benchmark case with the same load on redis-server. */
    public BenchmarkCase onRedis() {
        return new BenchmarkCase(durability, REDIS, command, null, connections, pipeline, size);
    }

    /** Returns a copy with another durability level. */
    public BenchmarkCase with(Durability other) {
        return new BenchmarkCase(other, backend, command, consistency, connections, pipeline, size);
    }

    /** Returns a copy with another log store. */
    public BenchmarkCase onBackend(String other) {
        return new BenchmarkCase(durability, other, command, consistency, connections, pipeline, size);
    }

    /** Returns a copy with another command and read consistency level. */
    public BenchmarkCase with(LoadOperationMix other, @Nullable Consistency read) {
        return new BenchmarkCase(durability, backend, other, read, connections, pipeline, size);
    }

    /** Returns a copy with another number of connections and another pipeline length. */
    public BenchmarkCase with(int otherConnections, int otherPipeline) {
        return new BenchmarkCase(durability, backend, command, consistency, otherConnections, otherPipeline, size);
    }

    /** Returns a copy with another value size. */
    public BenchmarkCase withSize(int other) {
        return new BenchmarkCase(durability, backend, command, consistency, connections, pipeline, other);
    }

    /** Describes the operation and its read consistency, such as {@code get at medium}. */
    public String operation() {
        String name = lower(command);
        return consistency == null ? name : name + " at " + lower(consistency);
    }

    /** Describes the server configuration, such as {@code huck high segment}. */
    public String server() {
        return backend.equals(REDIS) ? REDIS + " " + appendFsync() : "huck " + lower(durability) + " " + backend;
    }

    /** The {@code appendfsync} setting of redis-server. */
    public String appendFsync() {
        return switch (durability) {
            case HIGH -> "always";
            case MEDIUM -> "everysec";
            case LOW -> "no";
        };
    }

    /** Returns the benchmark case's name in reports and in the baseline file. */
    @Override
    public String toString() {
        return server() + ", " + operation() + ", " + connections + " x " + pipeline + ", " + size + " B";
    }

    private static String lower(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
