package dev.huck.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.huck.harness.Await;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.LeaderTask;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.admin.Role;
import dev.huck.raft.testkit.cluster.TestCluster;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.test.context.SpringBootTest;

@Tag("ci")
@HuckTest
@SpringBootTest(
        classes = {
            TestApplication.class,
            Counter.InDefaultGroup.class,
            Counter.InOtherGroup.class,
            HuckTestAnnotationTest.CountsTerms.class
        })
class HuckTestAnnotationTest {
    @LeaderOf("other")
    static class CountsTerms implements LeaderTask {
        @Override
        public void run(Client client, long term) {
            client.as(Counter.class).increment();
        }
    }

    /** The second repetition has a quorum only if the node that the first one killed was restarted. */
    @RepeatedTest(2)
    void proxiesAndTasksFollowTheLeader(
            @Autowired TestCluster cluster,
            @Autowired Node node,
            @Autowired Client client,
            @Qualifier("default") Counter untouched,
            @Qualifier("other") Counter terms)
            throws Exception {
        Await.until("the first run", () -> terms.value() > 0);
        long before = terms.value();
        cluster.kill(cluster.group("other").leader());
        Await.until("the next leader's run", () -> terms.value() > before);
        assertEquals(0, untouched.value());
        assertEquals(0, client.as(Counter.class).value());
        assertNotEquals(Role.SHUTDOWN, node.status().role());
    }
}
