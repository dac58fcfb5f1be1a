package dev.huck.raft.api.internal;

import dev.huck.raft.api.RedisHooks;

/**
 * Released servers implement this interface.
 *
 * @deprecated Override {@link RedisHooks#prefetch}.
 */
@Deprecated
public interface ReadPrefetcher extends RedisHooks {}
