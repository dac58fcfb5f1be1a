package dev.huck.runtime.memory;

import dev.huck.runtime.env.HeapMeter;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Measures the old generation of the JVM's heap, or the whole heap with collectors that have no generations. */
public final class JvmHeapMeter implements HeapMeter {
    private final List<MemoryPoolMXBean> pools = ManagementFactory.getMemoryPoolMXBeans().stream()
            // Young-generation pools have no usage threshold.
            .filter(pool -> pool.getType() == MemoryType.HEAP && pool.isUsageThresholdSupported())
            .toList();

    /** Kept, because a pool takes about a microsecond to report its usage. */
    private final long max = max(pools);

    private final @Nullable G1ConcurrentCollection concurrent = G1ConcurrentCollection.ifEnabled(this);

    private final @Nullable G1RegionWaste waste =
            pools.stream().anyMatch(pool -> pool.getName().startsWith("G1 ")) ? new G1RegionWaste(max()) : null;

    @Override
    public long used() {
        long used = 0;
        for (MemoryPoolMXBean pool : pools) {
            MemoryUsage usage = pool.getUsage();
            used += usage == null ? 0 : usage.getUsed();
        }
        return waste == null ? used : used + waste.at(used);
    }

    @Override
    public long max() {
        return max;
    }

    private static long max(List<MemoryPoolMXBean> pools) {
        long most = 0;
        for (MemoryPoolMXBean pool : pools) {
            MemoryUsage usage = pool.getUsage();
            most += usage == null || usage.getMax() < 0 ? Runtime.getRuntime().maxMemory() : usage.getMax();
        }
        return pools.isEmpty()
                ? Long.MAX_VALUE
                : Math.min(most, Runtime.getRuntime().maxMemory());
    }

    @Override
    public long maxWithYoungGeneration() {
        return Runtime.getRuntime().maxMemory();
    }

    @Override
    public void collect() {
        if (concurrent == null) {
            ManagementFactory.getMemoryMXBean().gc();
        } else {
            concurrent.run();
        }
        if (waste != null) {
            waste.invalidate();
        }
    }

    @Override
    public boolean collectsConcurrently() {
        return concurrent != null;
    }
}
