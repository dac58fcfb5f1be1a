package dev.huck.raft.api.internal;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Sharding;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Released servers implement this interface.
 *
 * @deprecated Override {@link Sharding#memorySharing}.
 */
@Deprecated
public interface MemorySharing extends Sharding {
    long NO_ACCESS_TIME = dev.huck.raft.api.MemorySharing.NO_ACCESS_TIME;

    /** The released form of {@link dev.huck.raft.api.MemorySharing.Grant}. */
    record Grant(long heapLimit, long reserved, boolean isHeapFull, long maxMemory, String evictionSettings) {
        public static final Grant NONE = new Grant(0, 0, false, 0, "");
    }

    /** The released form of {@link dev.huck.raft.api.MemorySharing.Usage}. */
    record Usage(
            long bytes,
            long heapBudget,
            long shortages,
            long awaitedBytes,
            long maxMemory,
            String evictionSettings,
            boolean canEvict,
            long oldestAccessMillis,
            Map<String, Grant> grants) {}

    int firstGrantVersion();

    boolean hasGrants();

    Usage memoryUsage();

    Command grant(String node, @Nullable Grant grant);

    @Override
    default dev.huck.raft.api.MemorySharing memorySharing() {
        return new ReleasedMemorySharing(this);
    }
}
