package dev.huck.runtime.memory;

import dev.huck.runtime.env.HeapMeter;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Collects G1's old generation without a long pause. A concurrent cycle only finds the garbage; the mixed collections that
 * free it run when the young generation is full, so this class fills that generation until they have ended.
 */
final class G1ConcurrentCollection {
    /** The first collection after a cycle only prepares the mixed ones. */
    private static final int COLLECTIONS_WITHOUT_GAIN = 3;
    /** A cycle does not find the garbage that arises while it runs, or that only earlier garbage refers to. */
    private static final int MAX_CYCLES = 3;

    private static final int FILLER_BYTES = 64 << 10;
    /** Keeps the compiler from removing the allocations. */
    @SuppressWarnings("unused")
    private static volatile byte @Nullable [] filler;

    private final HeapMeter heap;
    private final List<GarbageCollectorMXBean> collectors;

    private G1ConcurrentCollection(HeapMeter heap, List<GarbageCollectorMXBean> collectors) {
        this.heap = heap;
        this.collectors = collectors;
    }

    /** Returns null unless the JVM uses G1, and {@code System.gc()} starts a concurrent cycle. */
    static @Nullable G1ConcurrentCollection ifEnabled(HeapMeter heap) {
        boolean isEnabled = false;
        for (String flag : ManagementFactory.getRuntimeMXBean().getInputArguments()) {
            isEnabled = flag.endsWith("ExplicitGCInvokesConcurrent") ? flag.startsWith("-XX:+") : isEnabled;
        }
        List<GarbageCollectorMXBean> collectors = ManagementFactory.getGarbageCollectorMXBeans().stream()
                .filter(collector -> collector.getName().matches("G1 (Young|Old) Generation"))
                .toList();
        return isEnabled && !collectors.isEmpty() ? new G1ConcurrentCollection(heap, collectors) : null;
    }

    /** Returns when a further cycle would free little. */
    void run() {
        for (int cycle = 0; cycle < MAX_CYCLES; cycle++) {
            long before = heap.used();
            ManagementFactory.getMemoryMXBean().gc();
            runMixedCollections();
            if (before - heap.used() < heap.max() / 100 || heap.used() < heap.max() / 2) {
                return;
            }
        }
    }

    private void runMixedCollections() {
        long least = heap.used();
        for (int fruitless = 0; fruitless < COLLECTIONS_WITHOUT_GAIN; fruitless++) {
            long collections = collectionCount();
            while (collectionCount() == collections) {
                filler = new byte[FILLER_BYTES];
            }
            long used = heap.used();
            if (used < least - FILLER_BYTES) {
                least = used;
                fruitless = -1;
            }
        }
        filler = null;
    }

    private long collectionCount() {
        return collectors.stream()
                .mapToLong(GarbageCollectorMXBean::getCollectionCount)
                .sum();
    }
}
