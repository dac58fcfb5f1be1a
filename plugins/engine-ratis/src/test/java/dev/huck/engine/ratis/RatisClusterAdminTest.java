package dev.huck.engine.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.IntStream;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.impl.ServerImplUtils;
import org.junit.jupiter.api.Test;

class RatisClusterAdminTest {
    @Test
    void addedAndPromotedVotersAreIncomingInAJointConfiguration() {
        RaftConfiguration joint =
                ServerImplUtils.newRaftConfiguration(voters(1, 3, 4), learners(5), 7, voters(1, 2), learners(3));
        assertEquals(List.of(3, 4), incoming(joint));
    }

    @Test
    void noVoterIsIncomingAfterTheJointConfiguration() {
        RaftConfiguration settled =
                ServerImplUtils.newRaftConfiguration(voters(1, 3, 4), learners(5), 8, voters(), learners());
        assertEquals(List.of(), incoming(settled));
    }

    private static List<Integer> incoming(RaftConfiguration configuration) {
        return IntStream.rangeClosed(1, 5)
                .filter(store -> RatisClusterAdmin.isIncoming(store, configuration))
                .boxed()
                .toList();
    }

    private static List<RaftPeer> voters(int... stores) {
        return IntStream.of(stores).mapToObj(store -> id(store).peer(false)).toList();
    }

    private static List<RaftPeer> learners(int... stores) {
        return IntStream.of(stores).mapToObj(store -> id(store).peer(true)).toList();
    }

    private static RatisMemberId id(int store) {
        return new RatisMemberId(store, "127.0.0.1:" + (7000 + store), "node" + store);
    }
}
