package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.harness.ReferenceRedisServer;
import dev.huck.harness.RequiredPrograms;
import dev.huck.raft.api.Command;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the same scripts on the clone and on a real Redis, and compares the replies. */
@Tag("ci")
class ScriptRedisComparisonIT {
    @TempDir
    private Path folder;

    @AutoClose
    private ReferenceRedisServer redis;

    @BeforeEach
    void start() throws Exception {
        RequiredPrograms.requireRedis88();
        redis = new ReferenceRedisServer(folder);
    }

    @Test
    void scriptsGetTheSameRepliesAsInRedis() throws Exception {
        compare(parts("scripts.lua").stream()
                .map(script -> Command.of("EVAL", script, "1", "key", "value", "5"))
                .toList());
    }

    /** Each part of the file has a command on its first line, optionally followed by the source of a library. */
    @Test
    void functionsGetTheSameRepliesAsInRedis() throws Exception {
        List<Command> commands = new ArrayList<>();
        for (String part : parts("functions.lua")) {
            String[] lines = part.split("\n", 2);
            List<String> words = new ArrayList<>(List.of(lines[0].split(" ")));
            words.addAll(List.of(lines).subList(1, lines.length));
            commands.add(Command.of(words.get(0), words.subList(1, words.size()).toArray()));
        }
        compare(commands);
    }

    private void compare(List<Command> commands) throws Exception {
        SynchronousTestNode node = new SynchronousTestNode(new CloneMachine());
        List<String> different = new ArrayList<>();
        for (Command command : commands) {
            String theirs = redis.ask(command).resp2Tokens().toString();
            String ours = node.ask(command).resp2Tokens().toString();
            if (!ours.equals(theirs)) {
                different.add(RandomCommandGenerator.spelled(command) + "\n    " + ours + "\n    in Redis " + theirs);
            }
        }
        assertEquals("", String.join("\n", different).replaceAll("[^ -~\n]", "?"));
    }

    /** Splits a resource file into parts at lines that consist of two dashes. */
    private static List<String> parts(String file) throws Exception {
        try (InputStream in = ScriptRedisComparisonIT.class.getResourceAsStream(file)) {
            return List.of(new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .strip()
                    .split("\n--\n"));
        }
    }
}
