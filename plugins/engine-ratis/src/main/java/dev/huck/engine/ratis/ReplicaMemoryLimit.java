package dev.huck.engine.ratis;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.OperatingSystemMXBean;
import dev.huck.raft.api.Options;
import java.lang.management.ManagementFactory;
import org.apache.ratis.thirdparty.io.netty.util.internal.PlatformDependent;

/**
 * Limits the replicas of a node by the memory for their logs' buffers. Ratis allocates each buffer outside the heap, and fills it
 * at once.
 *
 * @param directBytes the JVM's limit of off-heap buffers
 * @param spareBytes the memory of the container or computer that the heap can't take; {@link Long#MAX_VALUE} to ignore it
 */
record ReplicaMemoryLimit(long directBytes, long spareBytes) {
    /** Each replica needs about a dozen threads. */
    static final int MAX_REPLICAS = 32;

    /** Ignores the size of the container if the user has chosen the limit of off-heap buffers, or the JVM can't tell that size. */
    static ReplicaMemoryLimit ofThisProcess() {
        long spare = Long.MAX_VALUE;
        if (ModuleLayer.boot().findModule("jdk.management").isPresent()
                && ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
                && !isDirectMemoryChosen()) {
            spare = system.getTotalMemorySize() - Runtime.getRuntime().maxMemory();
        }
        return new ReplicaMemoryLimit(PlatformDependent.maxDirectMemory(), spare);
    }

    private static boolean isDirectMemoryChosen() {
        HotSpotDiagnosticMXBean jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        return jvm == null || !jvm.getVMOption("MaxDirectMemorySize").getValue().equals("0");
    }

    /**
     * Returns how many replicas the node may have besides the default group. The buffers leave a quarter of the off-heap memory to
     * the network, and half of the spare memory to the JVM's code, threads and tables.
     *
     * @param existing the replicas that the node already has, which an earlier release may have admitted
     */
    int maxReplicas(Options options, int existing) {
        long buffer = RatisSettings.writeBufferBytes(options);
        long allocatable = directBytes / 4 * 3 / buffer - 1;
        long fitting = Math.max(existing, spareBytes / 2 / buffer - 1);
        return (int) Math.max(0, Math.min(MAX_REPLICAS, Math.min(allocatable, fitting)));
    }
}
