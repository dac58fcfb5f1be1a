package dev.huck.example.clone.migrate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.example.clone.CloneMachine;
import dev.huck.example.clone.migrate.MigrationBatchQueue.CommandBatch;
import dev.huck.example.clone.migrate.MigrationBatchQueue.DatabaseCommand;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandTable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** With two shards, the keys b (slot 3300) and c (7365) are in group 1, and a (15495) is in group 2. */
class CommandSplitterTest {
    private static final CommandTable COMMANDS = new CloneMachine().commands();

    private CommandSplitter splitter = new CommandSplitter(() -> COMMANDS, 2, null, "");

    private static DatabaseCommand command(int database, String line) {
        String[] words = line.split(" ", -1);
        return new DatabaseCommand(
                database, Command.of(words[0], Arrays.copyOfRange(words, 1, words.length, Object[].class)));
    }

    private List<String> split(int database, String line) {
        List<String> found = new ArrayList<>();
        splitter.split(List.of(command(database, line))).forEach((group, commands) -> {
            Command part = commands.get(0).command();
            StringBuilder text = new StringBuilder(group + ": " + part.name());
            for (int i = 0; i < part.count(); i++) {
                text.append(' ').append(part.string(i));
            }
            found.add(text.toString());
        });
        return found;
    }

    private void assertRefused(int database, String line, String reason) {
        String message = assertThrows(MigrationException.class, () -> split(database, line))
                .getMessage();
        assertTrue(message.contains(reason), message);
    }

    @Test
    void commandsGoToTheShardsOfTheirKeys() {
        assertEquals(List.of("1: mset b 2 c 3", "2: mset a 1"), split(0, "msetnx a 1 b 2 c 3"));
        assertEquals(List.of("1: unlink b", "2: unlink a"), split(0, "unlink a b"));
        assertEquals(List.of("2: rename a {a}2"), split(0, "rename a {a}2"));
        assertEquals(List.of("2: xgroup create a g 0"), split(0, "xgroup create a g 0"));
        assertEquals(List.of("0: function delete lib"), split(3, "function delete lib"));
        assertEquals(List.of("1: flushall", "2: flushall"), split(3, "flushall"));
        assertEquals(List.of(), split(3, "flushdb"));
    }

    @Test
    void commandsThatShardsCannotRunAreRefused() {
        assertRefused(0, "rename b c", "several slots");
        assertRefused(0, "sunionstore a {a}1 b", "several slots");
        assertRefused(1, "set a 1", "only database 0");
        assertRefused(0, "move a 1", "MOVE");
        assertRefused(0, "swapdb 0 1", "SWAPDB");
        assertRefused(0, "sort a by weight* store {a}2", "SORT");
        assertRefused(0, "eval script 0", "names no key");
    }

    @Test
    void oneOfSeveralSourcesReportsItsSlotsAndMayNotFlush() {
        List<Integer> slots = new ArrayList<>();
        splitter = new CommandSplitter(() -> COMMANDS, 0, slots::add, "");
        assertEquals(List.of("0: del a b"), split(0, "del a b"));
        assertEquals(List.of(15_495, 3_300), slots);
        assertRefused(0, "flushall", "other masters");
    }

    @Test
    void groupThatIsAheadSkipsTheCommandsThatItHasApplied() throws Exception {
        MigrationBatchQueue queue = new MigrationBatchQueue(new StreamRouting("layout", 2, false), 0);
        queue.resumeFrom(Objects.requireNonNull(MigrationPosition.of("layout:x 10 0,y 20 0")));
        queue.add(1, List.of(command(0, "incr a")), new RedisReplicationPosition("y", 20, 0));
        assertEquals(List.of(), queue.take(1));
        queue.add(0, List.of(command(0, "incr b")), new RedisReplicationPosition("x", 11, 0));
        CommandBatch batch = Objects.requireNonNull(queue.take(1)).get(0);
        assertEquals(
                "layout:x 11 0,y 20 0", Objects.requireNonNull(batch.position()).toNote());
    }
}
