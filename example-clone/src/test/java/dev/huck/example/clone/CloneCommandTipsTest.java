package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.CommandTips;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class CloneCommandTipsTest {
    /** So the tests of the sharded clone also cover a state machine that was written before tips existed. */
    @Test
    void declaredTipsEqualThoseOfATableWithoutTips() {
        CommandTable table = new CloneMachine().commands();
        Map<String, CommandTips> declared = table.specs().stream()
                .filter(spec -> spec.flags().stream().anyMatch(CommandTips::isTip))
                .map(CommandSpec::name)
                .filter(name -> !name.startsWith("replication|")) // These commands are newer than the tips.
                .collect(Collectors.toMap(name -> name, table::tips));
        assertEquals(19, declared.size());
        declared.forEach((name, tips) -> assertEquals(CommandTable.EMPTY.tips(name), tips, name));
    }
}
