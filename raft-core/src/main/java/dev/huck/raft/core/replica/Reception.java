package dev.huck.raft.core.replica;

import dev.huck.raft.core.message.Admission;
import dev.huck.raft.core.message.Comparison;
import dev.huck.raft.core.message.Forwarding;
import dev.huck.raft.core.message.Introduction;
import dev.huck.raft.core.message.Message;
import dev.huck.raft.core.message.PeerMessage;
import dev.huck.raft.core.message.RollCall;
import dev.huck.raft.core.watch.View;
import dev.huck.raft.core.wire.Envelope;

/**
 * Routes the peer messages that do not go directly to the consensus core: messages of other kinds, and Raft messages
 * whose sender must first be verified, as it may be an old copy of a member. Runs only on the event-loop thread.
 */
final class Reception implements PeerMessage.Handler {
    private final Group group;
    private final Envelope envelope;
    private final String sender;

    Reception(Group group, Envelope envelope) {
        this.group = group;
        this.envelope = envelope;
        this.sender = envelope.senderAddress();
    }

    private boolean isOurs() {
        return group.peers.clusterId() == envelope.clusterId();
    }

    @Override
    public void on(Message message) {
        if (group.peers.clusterId() == 0) {
            // Adopt the sender's cluster: only a cluster that this node asked to join knows its random store id.
            group.peers.join(envelope.clusterId());
            group.writer.changeRecord(r -> r.withCluster(envelope.clusterId()));
        }
        if (isOurs()) {
            group.incarnations.heard(envelope, message, group.raft.configuration());
        }
    }

    @Override
    public void on(Admission.JoinRequest request) {
        group.forming.spoke(sender, envelope.clusterId());
        // If the request was forwarded, the forwarding node has already verified its sender.
        if (request.passedOn()
                || group.incarnations.isHeard(envelope, request.member().storeId(), group.raft.configuration())) {
            group.admissions.requested(request, envelope.clusterId(), View.of(group.raft));
        }
    }

    @Override
    public void on(Admission.Confirm question) {
        group.place.confirm(question, sender);
    }

    @Override
    public void on(Admission.JoinReply reply) {
        group.admissions.declined(reply, sender);
        group.place.replied(reply);
    }

    @Override
    public void on(Admission.Invitation invitation) {
        Runnable answer = () -> group.place.invited(invitation, envelope.clusterId());
        if (isOurs() || envelope.clusterId() == 0) {
            answer.run();
        } else {
            group.founder.invited(invitation.leaderAddress(), answer);
        }
    }

    @Override
    public void on(Admission.Outdated notice) {
        group.incarnations.outdated(notice, sender, group.failed);
    }

    @Override
    public void on(Introduction introduction) {
        group.forming.met(introduction, sender, envelope.clusterId());
    }

    @Override
    public void on(RollCall.Question question) {
        group.rollCalls.asked(question, sender, group.raft.role());
    }

    @Override
    public void on(RollCall.Answer answer) {
        group.rollCalls.answered(answer, sender, isOurs());
        if (group.joinCheck != null) {
            group.joinCheck.answered(answer, sender, envelope.clusterId());
        }
        group.forming.answered(answer, sender, envelope.clusterId());
        group.incarnations.answered(answer, sender);
    }

    @Override
    public void on(Comparison comparison) {
        if (isOurs()) {
            group.machine.compare(comparison, sender);
        }
    }

    @Override
    public void on(Forwarding.Open open) {
        if (isOurs()) {
            group.forwardServer.open(open);
        }
    }

    @Override
    public void on(Forwarding.Commands commands) {
        if (isOurs()) {
            group.forwardServer.take(commands);
        }
    }

    @Override
    public void on(Forwarding.Opened opened) {
        if (isOurs()) {
            group.requests.forwarding(opened);
        }
    }

    @Override
    public void on(Forwarding.Answers answers) {
        if (isOurs()) {
            group.requests.forwarding(answers);
        }
    }

    @Override
    public void on(Forwarding.Closed closed) {
        if (isOurs()) {
            group.requests.forwarding(closed);
        }
    }

    @Override
    public void on(Forwarding.Left left) {
        if (isOurs()) {
            group.forwardServer.left(left);
        }
    }

    @Override
    public void on(Forwarding.Expected expected) {
        if (isOurs()) {
            group.forwardServer.expected(expected);
        }
    }
}
