package dev.huck.raft.core.replica.loop;

import dev.huck.raft.core.replica.monitor.ClockMessenger;
import dev.huck.raft.core.replica.monitor.RaftStatusView;
import dev.huck.raft.core.replica.wire.PeerEnvelope;
import dev.huck.runtime.message.BootstrapAnnouncement;
import dev.huck.runtime.message.DigestMessage;
import dev.huck.runtime.message.ForwardingMessage;
import dev.huck.runtime.message.JoinMessage;
import dev.huck.runtime.message.MemberStatusMessage;
import dev.huck.runtime.message.PeerMessage;
import dev.huck.runtime.message.RaftMessage;
import dev.huck.runtime.message.TransportMessage;

/**
 * Routes the peer messages that do not go directly to the consensus core: messages of other kinds, and Raft messages
 * whose sender must first be verified, as it may be an old copy of a member. Runs only on the event-loop thread.
 */
final class PeerMessageRouter implements PeerMessage.Handler {
    private final RaftGroupComponents group;
    private final PeerEnvelope envelope;
    private final String sender;

    PeerMessageRouter(RaftGroupComponents group, PeerEnvelope envelope) {
        this.group = group;
        this.envelope = envelope;
        this.sender = envelope.senderAddress();
    }

    private boolean isSameCluster() {
        return group.peers.clusterId() == envelope.clusterId();
    }

    @Override
    public void on(RaftMessage message) {
        if (group.peers.clusterId() == 0) {
            // Adopt the sender's cluster: only a cluster that this node asked to join knows its random store id.
            group.peers.setClusterId(envelope.clusterId());
            group.writer.changeRecord(r -> r.withCluster(envelope.clusterId()));
        }
        if (isSameCluster()) {
            group.incarnations.onUnverifiedMessage(envelope, message, group.raft.configuration());
        }
    }

    @Override
    public void on(JoinMessage.JoinRequest request) {
        group.bootstrap.onMessageFrom(sender, envelope.clusterId());
        // If the request was forwarded, the forwarding node has already verified its sender.
        if (request.forwarded()
                || group.incarnations.isAuthentic(envelope, request.member().storeId(), group.raft.configuration())) {
            group.membershipRequests.onJoinRequest(request, envelope.clusterId(), RaftStatusView.of(group.raft));
        }
    }

    @Override
    public void on(JoinMessage.ConfirmJoin question) {
        group.registration.confirm(question, sender);
    }

    @Override
    public void on(JoinMessage.JoinReply reply) {
        group.membershipRequests.onInvitationDeclined(reply, sender);
        group.registration.onJoinReply(reply);
    }

    @Override
    public void on(JoinMessage.JoinInvitation invitation) {
        Runnable answer = () -> group.registration.onInvitation(invitation, envelope.clusterId());
        if (isSameCluster() || envelope.clusterId() == 0) {
            answer.run();
        } else {
            group.clusterGuard.onInvitation(invitation.leaderAddress(), answer);
        }
    }

    @Override
    public void on(JoinMessage.OutdatedIncarnation notice) {
        group.incarnations.onOutdatedNotice(notice, sender, group.failed);
    }

    @Override
    public void on(BootstrapAnnouncement introduction) {
        group.bootstrap.onIntroduction(introduction, sender, envelope.clusterId());
    }

    @Override
    public void on(MemberStatusMessage.StatusRequest question) {
        if (group.clocks != null && ClockMessenger.isForClock(question.call())) {
            group.clocks.onRequest(question, sender, group.raft.role());
        } else {
            group.statusPoller.onQuestion(question, sender, group.raft.role());
        }
    }

    @Override
    public void on(MemberStatusMessage.StatusReply answer) {
        if (group.clocks != null && ClockMessenger.isForClock(answer.call())) {
            group.clocks.onReply(answer);
            return;
        }
        group.statusPoller.onAnswer(answer, sender, isSameCluster());
        if (group.joinCheck != null) {
            group.joinCheck.onStatusAnswer(answer, sender, envelope.clusterId());
        }
        group.bootstrap.onStatusAnswer(answer, sender, envelope.clusterId());
        group.incarnations.onStatusAnswer(answer, sender);
    }

    @Override
    public void on(DigestMessage comparison) {
        if (isSameCluster()) {
            group.machine.onMessage(comparison, sender);
        }
    }

    @Override
    public void on(TransportMessage.TransportRequest request) {
        if (isSameCluster() && envelope.receiver() == group.peers.self()) {
            group.peerTransports.onRequest(request, sender);
        }
    }

    @Override
    public void on(TransportMessage.TransportReply reply) {
        if (isSameCluster()) {
            group.peerTransports.onReply(reply);
        }
    }

    @Override
    public void on(ForwardingMessage message) {
        if (isSameCluster()) {
            group.machine.onMessage(message, sender);
        }
    }
}
