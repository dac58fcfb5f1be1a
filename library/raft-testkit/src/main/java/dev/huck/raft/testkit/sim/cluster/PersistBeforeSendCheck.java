package dev.huck.raft.testkit.sim.cluster;

import dev.huck.raft.core.consensus.invariant.VoteOncePerTerm;
import dev.huck.raft.core.replica.wire.MalformedFrameException;
import dev.huck.raft.core.replica.wire.PeerCodec;
import dev.huck.raft.testkit.sim.world.SimLog;
import dev.huck.raft.testkit.sim.world.SimProcess;
import dev.huck.raft.testkit.sim.world.SimWorld;
import dev.huck.runtime.cluster.HardState;
import dev.huck.runtime.message.PeerMessage;
import dev.huck.runtime.message.RaftMessage;
import dev.huck.runtime.storage.NodeRecord;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Compares sent messages with the sender's disk: a vote or an entry must be durable before a message acknowledges it
 * (Raft §5.1, figure 2).
 */
final class PersistBeforeSendCheck {
    private final SimWorld world;
    private final VoteOncePerTerm votes;
    private final boolean synced;

    PersistBeforeSendCheck(SimWorld world, VoteOncePerTerm votes, boolean synced) {
        this.world = world;
        this.synced = synced;
        this.votes = votes;
    }

    /** Checks a frame that is being sent, and returns its message; null if it has none. */
    @Nullable
    PeerMessage sent(SimProcess from, byte[] frame) {
        PeerMessage message;
        try {
            message = PeerCodec.decode(frame).message();
        } catch (MalformedFrameException e) {
            world.violated("frames", "a node sends an undecodable frame: " + e.getMessage());
            return null;
        }
        if (message instanceof RaftMessage.RequestVote request) {
            vote(from, request.from(), request.term(), request.from());
        } else if (message instanceof RaftMessage.VoteReply reply && reply.granted()) {
            vote(from, reply.from(), reply.term(), reply.to());
        } else if (message instanceof RaftMessage.AppendReply reply && reply.accepted()) {
            acknowledged(from, reply.match(), reply);
            durable(from, reply.synced(), reply);
        } else if (message instanceof RaftMessage.SnapshotReply reply && reply.done()) {
            acknowledged(from, reply.match(), reply);
        }
        return message;
    }

    private void vote(SimProcess from, long voter, long term, long candidate) {
        if (from.host().isReverted()) {
            return; // A node restored from an old copy has forgotten its votes, and its messages don't count.
        }
        try {
            NodeRecord record = NodeFileReader.read(from.host().disk());
            HardState durable = record == null ? new HardState(0, 0) : record.hardState();
            votes.voteSent(voter, term, candidate, durable.term(), durable.vote());
        } catch (IOException e) {
            // With injected bit rot, the file may have been damaged between its sync and this frame.
            if (!from.host().isRotten()) {
                world.violated("votes are durable", "store " + voter + ": " + e.getMessage());
            }
        }
    }

    /**
     * Checks an acknowledgement of entries. Even below durability HIGH, configurations, changes of the directory, the first entry of a term and all entries before
     * them must be synced.
     */
    private void acknowledged(SimProcess from, long match, RaftMessage message) {
        SimLog log = from.host().log();
        log.acknowledge(match);
        if (synced) {
            durable(from, match, message);
            return;
        }
        durable(from, log.alwaysSyncedAtMost(match), message);
        if (log.last().index() < match && from.host().durableLast() < match) {
            world.violated("acknowledge after write", message + " is sent, but the log ends at " + log.last());
        }
    }

    private void durable(SimProcess from, long match, RaftMessage message) {
        // The log is checked first, because looking for snapshots is slow and rarely needed.
        if (from.host().log().durableLast() < match && from.host().durableLast() < match) {
            world.violated(
                    "acknowledge after sync",
                    message + " is sent, but only " + from.host().durableLast() + " is on the disk");
        }
    }
}
