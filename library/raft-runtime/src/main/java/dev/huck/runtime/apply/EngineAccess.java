package dev.huck.runtime.apply;

import dev.huck.runtime.comparison.StateDigestChannel;
import dev.huck.runtime.engine.ClusterAdmin;
import dev.huck.runtime.engine.EngineTraits;
import dev.huck.runtime.engine.Replicator;
import dev.huck.runtime.request.Proposer;

/**
 * The server's ways to its engine.
 *
 * @param proposer receives the commands that need the log or the leader
 * @param digestChannel sends state digests to the other members
 */
public record EngineAccess(
        Replicator replicator,
        ClusterAdmin cluster,
        EngineTraits traits,
        Proposer proposer,
        StateDigestChannel digestChannel) {}
