package dev.huck.engine.ratis;

import dev.huck.runtime.engine.EngineStatus.QuorumContact;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer.Division;

/** Derives a {@link QuorumContact} from the times of the followers' last responses. */
final class RatisQuorumContact {

    private RatisQuorumContact() {}

    static Optional<QuorumContact> of(RatisDivision ratis) {
        long term = ratis.leaderTerm();
        return term == 0 || !ratis.isLeaderReady()
                ? Optional.empty()
                : ratis.queryDivision(RatisQuorumContact::read)
                        .flatMap(found -> found)
                        .filter(found -> ratis.leaderTerm() == term);
    }

    private static Optional<QuorumContact> read(Division own) {
        RaftConfiguration members = own.getRaftConf();
        List<RaftPeerId> voters =
                members.getCurrentPeers().stream().map(RaftPeer::getId).toList();
        if (!members.getPreviousPeers().isEmpty() || !voters.contains(own.getId())) {
            return Optional.empty();
        }
        LongStream followers = own.getInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList().stream()
                .filter(each -> voters.contains(RaftPeerId.valueOf(each.getId().getId())))
                .mapToLong(ServerRpcProto::getLastRpcElapsedTimeMs);
        OptionalLong millis = LongStream.concat(LongStream.of(0), followers)
                .sorted()
                .skip(voters.size() / 2)
                .findFirst();
        // Ratis counts entries from 0.
        long index = own.getRaftLog().getLastCommittedIndex() + 1;
        return millis.isEmpty()
                ? Optional.empty()
                : Optional.of(new QuorumContact(index, TimeUnit.MILLISECONDS.toNanos(millis.getAsLong())));
    }
}
