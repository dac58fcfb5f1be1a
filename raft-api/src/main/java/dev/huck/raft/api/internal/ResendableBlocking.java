package dev.huck.raft.api.internal;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Sharding;
import org.jspecify.annotations.Nullable;

/**
 * Released servers implement this interface.
 *
 * @deprecated Override {@link Sharding#afterWaiting} and its companions.
 */
@Deprecated
public interface ResendableBlocking extends Sharding {
    static Command resent(@Nullable Machine machine, Command command, long waitedNanos) {
        Sharding sharding = machine == null ? null : machine.sharding();
        return sharding == null ? command : sharding.afterWaiting(command, waitedNanos);
    }
}
