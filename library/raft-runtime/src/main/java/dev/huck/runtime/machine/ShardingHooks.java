package dev.huck.runtime.machine;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.MemorySharing;
import dev.huck.raft.api.Sharding;
import org.jspecify.annotations.Nullable;

/** The methods of {@link Sharding} that a node also calls without shards, when its state machine may have no such object. */
public final class ShardingHooks {
    private ShardingHooks() {}

    /** See {@link Sharding#memorySharing}. */
    public static @Nullable MemorySharing memorySharing(Machine machine) {
        Sharding sharding = machine.sharding();
        return sharding == null ? null : sharding.memorySharing();
    }

    /** See {@link Sharding#afterWaiting}. The machine is null if this node does not know the group's kind. */
    public static Command afterWaiting(@Nullable Machine machine, Command command, long waitedNanos) {
        Sharding sharding = machine == null ? null : machine.sharding();
        return sharding == null ? command : sharding.afterWaiting(command, waitedNanos);
    }
}
