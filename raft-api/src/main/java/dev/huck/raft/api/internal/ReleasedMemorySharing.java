package dev.huck.raft.api.internal;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.MemorySharing;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Converts between the records of {@link MemorySharing} and the equal records that released servers use. */
@SuppressWarnings("deprecation") // This adapter is the only user of the released interface.
record ReleasedMemorySharing(dev.huck.raft.api.internal.MemorySharing released) implements MemorySharing {
    @Override
    public int firstGrantVersion() {
        return released.firstGrantVersion();
    }

    @Override
    public boolean hasGrants() {
        return released.hasGrants();
    }

    @Override
    public Usage memoryUsage() {
        var usage = released.memoryUsage();
        Map<String, Grant> grants = new LinkedHashMap<>();
        usage.grants()
                .forEach((node, grant) -> grants.put(
                        node,
                        new Grant(
                                grant.heapLimit(),
                                grant.reserved(),
                                grant.isHeapFull(),
                                grant.maxMemory(),
                                grant.evictionSettings())));
        return new Usage(
                usage.bytes(),
                usage.heapBudget(),
                usage.shortages(),
                usage.awaitedBytes(),
                usage.maxMemory(),
                usage.evictionSettings(),
                usage.canEvict(),
                usage.oldestAccessMillis(),
                grants);
    }

    @Override
    public Command grant(String node, @Nullable Grant grant) {
        return released.grant(
                node,
                grant == null
                        ? null
                        : new dev.huck.raft.api.internal.MemorySharing.Grant(
                                grant.heapLimit(),
                                grant.reserved(),
                                grant.isHeapFull(),
                                grant.maxMemory(),
                                grant.evictionSettings()));
    }
}
