package dev.huck.raft.api.internal;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Sharding;

/**
 * Released servers implement this interface.
 *
 * @deprecated Override {@link Sharding#scriptsOf} and its companions.
 */
@Deprecated
public interface ShardedScripts extends Sharding {
    /** The released name of {@link Sharding.CachedScript}. */
    @SuppressWarnings("SameNameButDifferent") // Released servers link against this name.
    interface CachedScript extends Sharding.CachedScript {}

    Command cacheWrite(ShardedScripts.CachedScript script);

    @Override
    default Command cacheWrite(Sharding.CachedScript script) {
        return cacheWrite((ShardedScripts.CachedScript) script);
    }
}
