package dev.huck.bench.load;

import java.util.List;

/**
 * The CPU time, memory and garbage collection pauses measured during a load.
 *
 * @param generatorMicros CPU time of the load generator per operation
 * @param servers the resource usage of each server process
 * @param pauses the garbage collection pauses of each server that has a GC log
 */
public record ResourceUsage(double generatorMicros, List<ProcessResourceUsage> servers, List<GcPauses> pauses) {
    /** Makes defensive copies of the lists. */
    public ResourceUsage {
        servers = List.copyOf(servers);
        pauses = List.copyOf(pauses);
    }

    /** CPU time of all servers per operation, in microseconds. */
    public double serverMicros() {
        return servers.stream().mapToDouble(ProcessResourceUsage::micros).sum();
    }
}
