package dev.huck.guide;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.Result;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("long")
class PageViewsTest {
    @RegisterExtension
    final TestCluster cluster = TestCluster.of(1, PageViews::new).options(options -> options.shards(3));

    /** The keys {@code b}, {@code c} and {@code a} belong to the shards 0, 1 and 2. */
    @Test
    void commandsAreSplitAndMergedAsTheirTipsSay() {
        for (String page : List.of("a", "b", "a", "c", "a", "c")) {
            cluster.send("view", page).orThrow();
        }
        assertEquals(
                new Result.Array(List.of(new Result.Int(3), new Result.Int(1), new Result.Int(2), new Result.Int(3))),
                cluster.send("views", "a", "b", "c", "a"));
        assertEquals(3, cluster.send("pages").asLong());
        assertEquals(1, cluster.group("shard-0").send("pages").asLong());
    }
}
