package dev.huck.runtime.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.admin.NodeProblem;
import dev.huck.raft.api.admin.NodeProblem.Kind;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProblemSourcesTest {
    @Test
    void replicaIsAskedOnlyFromItsStartUntilItsEndAndEachKindCountsOnce() {
        ProblemSources node = new ProblemSources();
        node.start();
        ProblemSources replica = node.forReplica();
        replica.add(Kind.SLOW_DISK, self -> "first");
        replica.add(Kind.SLOW_DISK, self -> "second");
        replica.add(Kind.SNAPSHOTS, self -> null);
        assertEquals(List.of(), node.find("a"));
        replica.start();
        assertEquals(List.of(new NodeProblem(Kind.SLOW_DISK, "a", "first")), node.find("a"));
        replica.detach();
        assertEquals(List.of(), node.find("a"));
    }
}
