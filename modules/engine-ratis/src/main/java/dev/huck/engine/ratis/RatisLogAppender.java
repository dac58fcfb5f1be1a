package dev.huck.engine.ratis;

import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;

/**
 * Replicates to one follower. After a failed call, the appender of Ratis 3.3.0 spins until it has an entry or a heartbeat to
 * send, so each idle group would occupy a processor while a member is down.
 */
class RatisLogAppender extends GrpcLogAppender {
    /** Ratis's gRPC transport with Huck's appenders. Ratis creates an instance from the class's name. */
    static final class Rpc implements RpcType {
        @Override
        public String name() {
            return Rpc.class.getName();
        }

        @Override
        public RpcFactory newFactory(Parameters parameters) {
            return new GrpcFactory(parameters) {
                @Override
                public LogAppender newLogAppender(Division server, LeaderState leader, FollowerInfo follower) {
                    return ((RatisStateMachineAdapter) server.getStateMachine()).isOnDisk()
                            ? new DiskStateLogAppender(server, leader, follower)
                            : new RatisLogAppender(server, leader, follower);
                }
            };
        }
    }

    RatisLogAppender(Division server, LeaderState leader, FollowerInfo follower) {
        super(server, leader, follower);
    }

    @Override
    public long getWaitTimeMs() {
        return hasAppendEntries() ? super.getWaitTimeMs() : getHeartbeatWaitTimeMs();
    }
}
