package dev.huck.engine.ratis;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.ProtoUtils;

/**
 * Lets a learner vote before it has received the last entry of its promotion, as Raft requires. Ratis 3.3.0 refuses that
 * vote, so a group that loses its leader during a promotion may never elect the leader that would send the entry.
 *
 * <p>A candidate asks only the voters of its own configuration, so its request shows that this node is being promoted. Ratis
 * still decides and stores the vote. Ratis has no public method that changes a role, so this class calls two private ones.
 */
final class RequestVoteHandler {
    private RequestVoteHandler() {}

    /** Returns a server that differs from the given one only in {@link RaftServer#requestVote}. */
    static RaftServer wrap(RaftServer server) {
        return (RaftServer) Proxy.newProxyInstance(
                RaftServer.class.getClassLoader(), new Class<?>[] {RaftServer.class}, (proxy, method, arguments) -> {
                    try {
                        return method.getName().equals("requestVote")
                                ? requestVote(server, (RequestVoteRequestProto) arguments[0])
                                : method.invoke(server, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getTargetException();
                    }
                });
    }

    private static RequestVoteReplyProto requestVote(RaftServer server, RequestVoteRequestProto request)
            throws IOException, ReflectiveOperationException {
        Division division = server.getDivision(
                ProtoUtils.toRaftGroupId(request.getServerRequest().getRaftGroupId()));
        // Ratis holds this lock while it changes the role or the configuration.
        synchronized (division) {
            LifeCycle.State state = division.getInfo().getLifeCycleState();
            if (state == LifeCycle.State.RUNNING && division.getInfo().isListener() && hasEntries(division)) {
                return voteAsFollower(server, division, request);
            }
            if (state == LifeCycle.State.STARTING && division.getInfo().isFollower() && isBeingPromoted(division)) {
                // After a restart in a joint configuration, Ratis would finish the start only under a leader.
                privateMethod(division, "startAsPeer", RaftPeerRole.class).invoke(division, RaftPeerRole.FOLLOWER);
            }
        }
        return server.requestVote(request);
    }

    /** The division stays a listener, because Ratis closes a follower that stands for election without being a voter. */
    private static RequestVoteReplyProto voteAsFollower(
            RaftServer server, Division listener, RequestVoteRequestProto request)
            throws IOException, ReflectiveOperationException {
        Method setRole = privateMethod(listener, "setRole", RaftPeerRole.class, Object.class);
        setRole.invoke(listener, RaftPeerRole.FOLLOWER, "a vote");
        try {
            return server.requestVote(request);
        } finally {
            setRole.invoke(listener, RaftPeerRole.LISTENER, "the end of a vote");
            ListenerTimer.stopIfRunning(listener);
        }
    }

    /**
     * An empty replica must not vote, because a stale candidate may mean this node's earlier replica of the group. Any other
     * replica began with a snapshot after that replica's removal, so Ratis finds such a candidate's log too old.
     */
    private static boolean hasEntries(Division division) {
        return division.getRaftLog().getLastEntryTermIndex() != null
                || division.getStateMachine().getLatestSnapshot() != null;
    }

    private static boolean isBeingPromoted(Division division) {
        RaftConfiguration voters = division.getRaftConf();
        return hasEntries(division)
                && voters.getCurrentPeers().contains(division.getPeer())
                && !voters.getPreviousPeers().isEmpty()
                && !voters.getPreviousPeers().contains(division.getPeer());
    }

    private static Method privateMethod(Division division, String name, Class<?>... parameters)
            throws NoSuchMethodException {
        Method method = division.getClass().getDeclaredMethod(name, parameters);
        method.setAccessible(true);
        return method;
    }
}
