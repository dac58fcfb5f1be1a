package dev.huck.engine.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Options;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplicaMemoryLimitTest {
    private static final Options OPTIONS =
            Options.builder().maxCommandBytes(RatisSettings.MAX_COMMAND_BYTES).build();

    /** The launchers give the heap 60 % of a container, and the JVM allows as much again for off-heap buffers. */
    private static ReplicaMemoryLimit inContainer(long bytes) {
        long heap = bytes * 6 / 10;
        return new ReplicaMemoryLimit(heap, bytes - heap);
    }

    @ParameterizedTest
    @CsvSource({"256, 1", "512, 3", "1024, 8", "2048, 18", "4096, 32"})
    void heapAndBuffersFitIntoTheContainer(long megabytes, int replicas) {
        ReplicaMemoryLimit limit = inContainer(megabytes << 20);
        assertEquals(replicas, limit.maxReplicas(OPTIONS, 0));
        // The default group has a buffer too, and so has a replica that is moving away.
        assertTrue((replicas + 2) * RatisSettings.writeBufferBytes(OPTIONS) < limit.spareBytes() * 2 / 3);
    }

    @Test
    void nodeKeepsTheReplicasThatItHasIfTheJvmCanAllocateTheirBuffers() {
        assertEquals(8, inContainer(512L << 20).maxReplicas(OPTIONS, 8));
        assertEquals(9, inContainer(512L << 20).maxReplicas(OPTIONS, 20));
    }

    @Test
    void chosenLimitOfOffHeapMemoryDecidesAlone() {
        assertEquals(8, new ReplicaMemoryLimit(256 << 20, Long.MAX_VALUE).maxReplicas(OPTIONS, 0));
    }
}
