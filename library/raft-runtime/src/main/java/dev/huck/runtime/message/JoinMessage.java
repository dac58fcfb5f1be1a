package dev.huck.runtime.message;

import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.cluster.ProgramSummary;

/**
 * The messages with which a node without a cluster joins one. They are handled outside the consensus core, which sees
 * only the resulting membership change.
 */
public sealed interface JoinMessage extends PeerMessage {

    /**
     * A node's request to any member to let it join the cluster. A member that is not the leader forwards the request
     * to the leader, once.
     *
     * @param member the new node's description of itself; as a voter if it is a member already and only reports its
     *     address
     * @param forwarded whether a member has already forwarded this request
     * @param readmit whether the node replaces an unresponsive member of the same name whose directory is lost
     * @param basis from the {@link ConfirmJoin} that this answers; {@link LogPosition#START} for none
     */
    record JoinRequest(Member member, boolean forwarded, boolean readmit, LogPosition basis) implements JoinMessage {
        public JoinRequest(Member member, boolean forwarded, boolean readmit) {
            this(member, forwarded, readmit, LogPosition.START);
        }

        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * A leader's question whether a join request is still valid: the request may be delayed, and its sender stopped and
     * replaced. A node that still wants to join repeats its request with this message's {@code basis}. The leader
     * carries out the repeated request if the configuration and term have not changed since the leader asked.
     *
     * @param storeId the joining node's store id
     * @param basis index of the current configuration, and the leader's term
     * @param program the leader's {@link ProgramSummary#encode summary}; empty for none
     */
    record ConfirmJoin(long storeId, LogPosition basis, String program) implements JoinMessage {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * The answer to a request to join.
     *
     * @param storeId the joining node's store id
     * @param accepted whether the node is, or will be, a member
     * @param message the reason for the refusal, or the leader's address
     */
    record JoinReply(long storeId, boolean accepted, String message) implements JoinMessage {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * A leader invites the node at an address to ask to join, because an operator requested it.
     *
     * @param leaderAddress where to send the {@link JoinRequest}
     * @param learner whether the invited node is to stay a learner
     */
    record JoinInvitation(String leaderAddress, boolean learner) implements JoinMessage {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * Tells a node that its directory was opened again elsewhere or is an old copy, so that no member accepts its
     * messages any more.
     *
     * @param storeId the refused node's store
     * @param number the refused incarnation
     * @param run the run id of the refused incarnation; a node with another run id ignores this message
     * @param newest the newest known incarnation
     */
    record OutdatedIncarnation(long storeId, long number, long run, long newest) implements JoinMessage {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }
}
