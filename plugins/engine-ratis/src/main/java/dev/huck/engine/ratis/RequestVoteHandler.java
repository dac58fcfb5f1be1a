package dev.huck.engine.ratis;

import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.util.ProtoUtils;

/**
 * Lets a learner vote before it has received the last entry of its promotion, as Raft requires. Ratis 3.3.0 refuses that
 * vote, so a group that loses its leader during a promotion may never elect the leader that would send the entry.
 *
 * <p>A candidate asks only the voters of its own configuration, so its request shows that this node is being promoted. Ratis
 * still decides and stores the vote.
 */
final class RequestVoteHandler {
    private RequestVoteHandler() {}

    static RequestVoteReplyProto requestVote(RaftServer server, RequestVoteRequestProto request) throws IOException {
        Division division = server.getDivision(
                ProtoUtils.toRaftGroupId(request.getServerRequest().getRaftGroupId()));
        // A division has a role once its log is open.
        if (division.getInfo().getCurrentRole() == null || !hasEntries(division)) {
            return server.requestVote(request);
        }
        ListenerRole.promoteIfNewVoter(division);
        return ListenerRole.asFollower(division, () -> server.requestVote(request));
    }

    /**
     * An empty replica must not vote, because a stale candidate may mean this node's earlier replica of the group. Any other
     * replica began with a snapshot after that replica's removal, so Ratis finds such a candidate's log too old.
     */
    private static boolean hasEntries(Division division) {
        return division.getRaftLog().getLastEntryTermIndex() != null
                || division.getStateMachine().getLatestSnapshot() != null;
    }
}
