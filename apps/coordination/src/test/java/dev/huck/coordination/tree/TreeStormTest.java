package dev.huck.coordination.tree;

import dev.huck.coordination.Coordinator;
import dev.huck.raft.api.Command;
import dev.huck.raft.testkit.storm.Storm;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that every node has the same tree, on simulated clusters with injected faults. {@code -Dhuck.storm.seeds=100}
 * runs more seeds.
 */
@Tag("long")
class TreeStormTest {
    /** Command templates, in which A stands for a random path and 0 for a random number. */
    private static final List<String> COMMANDS = List.of(
            "create set A",
            "create queue A",
            "create blob A ttl 1",
            "set insert A 0",
            "set remove A 0",
            "set union A A",
            "queue push A 0",
            "queue pop A",
            "blob put A 0",
            "key put A 0 ttl 2",
            "key put A 0 if missing",
            "key put A 0 type text/html if index 0",
            "key get A children",
            "key delete A if value 0",
            "delete A",
            "cas A 0 then blob put A 0 delete A",
            "cas A missing then create queue A queue push A 0",
            "ls",
            "changes 0 count 5");

    @Test
    void allNodesHaveTheSameTreeDespiteFaults() {
        Storm.of(Coordinator::new)
                .commands(TreeStormTest::command)
                .seeds(Integer.getInteger("huck.storm.seeds", 10))
                .from(Long.getLong("huck.storm.from", 1))
                .run();
    }

    private static Command command(RandomGenerator random) {
        String[] words = COMMANDS.get(random.nextInt(COMMANDS.size())).split(" ");
        for (int i = 0; i < words.length; i++) {
            if (words[i].equals("A")) {
                words[i] =
                        random.nextInt(3) == 0 ? "/a" : "/" + "abc".charAt(random.nextInt(3)) + "/" + random.nextInt(3);
            } else if (words[i].equals("0")) {
                words[i] = Integer.toString(random.nextInt(5));
            }
        }
        return Command.of(words[0], (Object[]) java.util.Arrays.copyOfRange(words, 1, words.length));
    }
}
