package dev.huck.engine.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.example.clone.CloneMachine;
import dev.huck.harness.Await;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.admin.MembershipChange;
import dev.huck.raft.api.admin.Role;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class RatisVotersTest {
    @TempDir
    Path folder;

    private final List<Node> nodes = new ArrayList<>();

    @AfterEach
    void stopAll() {
        nodes.forEach(Node::close);
    }

    /** The first letter of the id is the node's zone. */
    private Node start(String id) throws Exception {
        Options.Builder options = RatisTestNodes.options(folder.resolve(id))
                .id(id)
                .zone(id.substring(0, 1))
                .shards(1)
                .electionTimeoutMin(Duration.ofSeconds(2))
                .electionTimeoutMax(Duration.ofSeconds(3))
                .maxCommandBytes(1 << 20);
        if (!nodes.isEmpty()) {
            options.join(nodes.get(0).address());
        }
        Node node = Node.open(options.build(), CloneMachine::new);
        nodes.add(node);
        Await.until(
                id + " has joined",
                () -> RatisTestNodes.members(node).size() == nodes.size()
                        && RatisTestNodes.voters(node) == Math.min(5, nodes.size()));
        return node;
    }

    @Test
    void sixthNodeJoinsAsALearnerGetsAShardAndIsPromotedWhenAVoterLeaves() throws Exception {
        for (String id : List.of("a1", "b1", "c1", "a2", "b2")) {
            start(id);
        }
        Node first = nodes.get(0);
        Node sixth = start("c2");
        assertEquals(Role.LEARNER, sixth.status().role());
        assertEquals(5, RatisTestNodes.voters(first));

        Await.until(
                "c2 has recorded its zone",
                () -> ((RatisNode) first).asReplica().runner().directory().get().isVoterCandidate("c2"));
        first.groups().drain("c1").toCompletableFuture().get(RatisTestNodes.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        Await.until("c2 has the shard", () -> sixth.groups().replica("shard-0").isPresent());
        RatisTestNodes.changeMembers(first, MembershipChange.builder().remove("c1"));

        Await.until("c2 votes", () -> sixth.status().role() != Role.LEARNER && RatisTestNodes.voters(first) == 5);
    }
}
