package dev.huck.engine.ratis;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the vote that a learner must refuse. {@link InterruptedChangeTest} has the votes that it must grant. */
@Tag("ci")
class RequestVoteHandlerTest {
    @Test
    void emptyLearnerRefusesAPreVote(@TempDir Path folder) throws IOException {
        RaftPeer candidate = RaftPeer.newBuilder().setId("a").build();
        RaftPeer learner = RaftPeer.newBuilder()
                .setId("b")
                .setStartupRole(RaftPeerRole.LISTENER)
                .build();
        RaftGroup group = RaftGroup.valueOf(RaftGroupId.randomId(), candidate, learner);
        RaftProperties properties = new RaftProperties();
        RaftServerConfigKeys.setStorageDir(properties, List.of(folder.toFile()));
        GrpcConfigKeys.Server.setHost(properties, "127.0.0.1");
        RequestVoteRequestProto request = RequestVoteRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(candidate.getId().toByteString())
                        .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(group.getGroupId())))
                .setPreVote(true)
                .setCandidateTerm(1)
                .setCandidateLastEntry(TermIndex.valueOf(1, 5).toProto())
                .build();

        try (RaftServer server = RaftServer.newBuilder()
                .setServerId(learner.getId())
                .setGroup(group)
                .setProperties(properties)
                .setStateMachine(new BaseStateMachine())
                .build()) {
            server.start();
            assertFalse(RatisRpcHandler.wrap(server)
                    .requestVote(request)
                    .getServerReply()
                    .getSuccess());
        }
    }
}
