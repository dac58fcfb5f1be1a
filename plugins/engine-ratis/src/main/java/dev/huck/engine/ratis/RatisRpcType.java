package dev.huck.engine.ratis;

import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;

/** Ratis's gRPC transport with Huck's appenders and its handler of requests. Ratis creates an instance from the class's name. */
final class RatisRpcType implements RpcType {
    @Override
    public String name() {
        return RatisRpcType.class.getName();
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
        return new GrpcFactory(parameters) {
            @Override
            public GrpcServices newRaftServerRpc(RaftServer server) {
                return super.newRaftServerRpc(RatisRpcHandler.wrap(server));
            }

            @Override
            public LogAppender newLogAppender(Division server, LeaderState leader, FollowerInfo follower) {
                // A new leader creates the voters' appenders before it reads the listeners.
                JointConfiguration.removePromotedListeners(server.getRaftConf());
                return ((RatisStateMachineAdapter) server.getStateMachine()).isOnDisk()
                        ? new DiskStateLogAppender(server, leader, follower)
                        : new RatisLogAppender(server, leader, follower);
            }
        };
    }
}
