package dev.huck.simulator.search;

import dev.huck.raft.api.admin.Role;
import dev.huck.runtime.message.RaftMessage;
import java.util.Arrays;

/**
 * Recognises messages that have no effect whenever they arrive. Such messages are treated as delivered, so that they
 * neither count as in flight nor create additional cluster states. The rules rely only on two facts: terms never
 * decrease, and a leader's match index never decreases within a replication stream.
 */
final class NoOpMessageFilter {
    private final NodeStateGraph nodes;
    private final int lastTerm;
    private final boolean withChanges;

    NoOpMessageFilter(NodeStateGraph nodes, ModelCheckBounds bounds) {
        this.nodes = nodes;
        this.lastTerm = bounds.terms();
        this.withChanges = bounds.changes() > 0;
    }

    ModelCheckClusterState filter(ModelCheckClusterState world) {
        int kept = 0;
        int[] messages = new int[world.messages.length];
        for (int number : world.messages) {
            InFlightMessage message = nodes.message(number);
            if (!isNoOp(message, nodes.local(world.nodes[message.to()]))) {
                messages[kept++] = number;
            }
        }
        return kept == messages.length ? world : world.with(0, world.nodes[0], Arrays.copyOf(messages, kept));
    }

    private boolean isNoOp(InFlightMessage sent, ExploredNodeState to) {
        RaftMessage message = sent.message();
        long term = to.durable.hardState().term();
        if (message.term() > term) {
            return false; // The message carries a new term.
        }
        if (message instanceof RaftMessage.PreVoteReply reply) {
            // A valid pre-vote is for the next term; the commit index may tell a removed node that it was removed.
            return !withChanges || reply.committed().index() == 0;
        }
        if (message instanceof RaftMessage.TimeoutNow) {
            return message.term() < term;
        }
        boolean asks = to.role == Role.CANDIDATE;
        if (message instanceof RaftMessage.VoteReply reply) {
            return message.term() < term || !reply.granted() || !asks;
        }
        if (message instanceof RaftMessage.AppendReply reply) {
            if (to.role == Role.LEADER) {
                return reply.accepted() && changesNothing(sent, to);
            }
            return term == lastTerm && !asks; // The receiver never leads again, so replies have no effect.
        }
        return false;
    }

    /**
     * Delivers the message to see whether it has an effect. Assuming the answer would hide a core that counts replies
     * wrongly.
     */
    private boolean changesNothing(InFlightMessage sent, ExploredNodeState to) {
        ExploredNodeState.StepResult outcome =
                nodes.step(to, new ModelCheckStep(ModelCheckStep.StepType.DELIVER, to.node, sent.number()));
        return outcome.next() == to.number && outcome.sent().length == 0;
    }
}
