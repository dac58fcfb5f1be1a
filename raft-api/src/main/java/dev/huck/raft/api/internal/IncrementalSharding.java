package dev.huck.raft.api.internal;

import dev.huck.raft.api.Sharding;

/**
 * Released servers implement this interface.
 *
 * @deprecated Override {@link Sharding#firstUpdateVersion} and its companions.
 */
@Deprecated
public interface IncrementalSharding extends Sharding {}
