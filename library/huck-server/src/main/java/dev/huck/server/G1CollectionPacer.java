package dev.huck.server;

import com.sun.management.GarbageCollectionNotificationInfo;
import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.VMOption;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryUsage;
import java.util.List;
import java.util.Set;
import javax.management.Notification;
import javax.management.NotificationEmitter;
import javax.management.openmbean.CompositeData;

/**
 * Keeps a server's resident memory close to the size of its data. Left alone, G1 lets garbage pile up in the old
 * generation and enlarges the heap with each cycle. This class starts a concurrent cycle whenever the old generation
 * has grown by a fraction of its live size.
 *
 * <p>The cycle is requested by turning on G1's periodic collection for a moment. {@code System.gc()} is a full
 * collection in a small heap.
 */
final class G1CollectionPacer {
    private static final String PERIODIC_INTERVAL = "G1PeriodicGCInterval";
    /** The causes of the first collection of a cycle. The node calls {@code System.gc()} to measure a nearly full heap. */
    private static final Set<String> CYCLE_CAUSES = Set.of("G1 Periodic Collection", "System.gc()");
    /** The old generation may grow by this fraction of its live size, plus {@link #MIN_GROWTH_BYTES}. */
    private static final int GROWTH_DIVISOR = 10;

    private static final long MIN_GROWTH_BYTES = 64L << 20;

    private final long initialHeapBytes;
    /** The lowest usage of the old generation since the last cycle began, as an estimate of the live size. */
    private long liveBytes;

    private boolean isCycleRequested;

    /**
     * Creates a pacer for an empty heap.
     *
     * @param initialHeapBytes the memory that the operator has set aside anyway, within which no cycle is requested
     */
    G1CollectionPacer(long initialHeapBytes) {
        this.initialHeapBytes = initialHeapBytes;
    }

    /**
     * Records the usage of the old generation after a collection, and returns whether a concurrent cycle is due.
     *
     * @param beganCycle whether the collection was the start of the requested cycle
     */
    boolean afterCollection(long usedBytes, boolean beganCycle) {
        liveBytes = beganCycle ? usedBytes : Math.min(liveBytes, usedBytes);
        return usedBytes > Math.max(initialHeapBytes, liveBytes + liveBytes / GROWTH_DIVISOR + MIN_GROWTH_BYTES);
    }

    /** Starts to pace this JVM, if it uses G1 and the operator has not configured the periodic collection. */
    static void install() {
        List<MemoryPoolMXBean> oldGeneration = ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getName().equals("G1 Old Gen"))
                .toList();
        if (oldGeneration.isEmpty()) {
            return;
        }
        HotSpotDiagnosticMXBean jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        if (jvm.getVMOption(PERIODIC_INTERVAL).getOrigin() != VMOption.Origin.DEFAULT) {
            return;
        }
        MemoryUsage heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
        // Garbage in more than half of the heap would soon make the node measure the heap with a collection.
        G1CollectionPacer pacer = new G1CollectionPacer(Math.min(heap.getInit(), heap.getMax() / 2));
        for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            if (collector instanceof NotificationEmitter emitter) {
                emitter.addNotificationListener(
                        (collection, unused) -> pacer.onCollection(collection, oldGeneration.get(0), jvm), null, null);
            }
        }
    }

    private void onCollection(Notification collection, MemoryPoolMXBean oldGeneration, HotSpotDiagnosticMXBean jvm) {
        boolean beganCycle = isCycleRequested
                && CYCLE_CAUSES.contains(
                        GarbageCollectionNotificationInfo.from((CompositeData) collection.getUserData())
                                .getGcCause());
        boolean isDue = afterCollection(oldGeneration.getUsage().getUsed(), beganCycle);
        if (isDue != isCycleRequested) {
            isCycleRequested = isDue;
            jvm.setVMOption(PERIODIC_INTERVAL, isDue ? "1" : "0");
        }
    }
}
