package dev.huck.raft.core.server.apply;

import dev.huck.raft.core.engine.ClusterAdmin;
import dev.huck.raft.core.engine.EngineTraits;
import dev.huck.raft.core.engine.Replicator;
import dev.huck.raft.core.server.divergence.StateDigestChannel;
import dev.huck.raft.core.server.request.Proposer;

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
