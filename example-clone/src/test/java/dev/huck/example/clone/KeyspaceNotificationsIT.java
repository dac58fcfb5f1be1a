package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.example.clone.store.ReplicatedSettings;
import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.harness.ReferenceRedisServer;
import dev.huck.harness.RequiredPrograms;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Result;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGeneratorFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares keyspace notifications with those of a real redis-server. */
@Tag("ci")
class KeyspaceNotificationsIT {
    private static final int COMMANDS = Integer.getInteger("huck.agreement.commands", 4_000);
    private static final long SEED = Long.getLong("huck.agreement.seed", 42);
    private static final Command SETTING = Command.of("CONFIG", "SET", ReplicatedSettings.EVENTS, "KEAn");

    @TempDir
    Path folder;

    @Test
    void randomCommandsPublishTheSameNotificationsAsInRedis() throws Exception {
        RequiredPrograms.requireRedis88();
        CloneMachine machine = new CloneMachine();
        SynchronousTestNode node = new SynchronousTestNode(machine);
        node.version(CommandVersionGate.REDIS_8_VERSION);
        SynchronousTestNode.TestClient ours = node.connect();
        RandomCommandGenerator commands = new RandomCommandGenerator(
                machine.commands(),
                RandomGeneratorFactory.of("L64X128MixRandom").create(SEED),
                // The commands listed below are left out because they leave Huck and Redis with different data.
                List.of("pfadd", "pfcount", "pfmerge", "delifeq", "spop", "zrangestore", "zremrangebylex"));
        try (ReferenceRedisServer redis = new ReferenceRedisServer(folder);
                ReferenceRedisServer.Connection theirs = redis.connect();
                ReferenceRedisServer.Connection listener = redis.connect();
                ReferenceRedisServer.Connection marker = redis.connect()) {
            theirs.ask(SETTING);
            ours.send("config-set", ReplicatedSettings.EVENTS, "KEAn");
            listener.ask(Command.of("PSUBSCRIBE", "*"));
            int messages = 0;
            Map<String, String> different = new TreeMap<>();
            for (int i = 0; i < COMMANDS; i++) {
                Command command = commands.next();
                node.clock(System.currentTimeMillis());
                node.published();
                theirs.ask(command);
                ours.ask(command);
                // Duplicates are ignored because Redis notifies twice if MSET names a key twice.
                List<String> expected =
                        published(marker, listener).stream().distinct().toList();
                List<String> actual = node.published().stream().distinct().toList();
                if (!expected.equals(actual)) {
                    different.putIfAbsent(
                            command.name(),
                            RandomCommandGenerator.spelled(command) + ": " + actual + ", in Redis " + expected);
                }
                messages += expected.size();
            }
            assertEquals("", String.join("\n", different.values()), "seed " + SEED);
            assertTrue(messages > COMMANDS / 10, "only " + messages + " messages");
        }
    }

    /** Publishes an end marker, and returns the messages that the subscriber received before the marker. */
    private static List<String> published(
            ReferenceRedisServer.Connection marker, ReferenceRedisServer.Connection listener) throws IOException {
        List<String> all = new ArrayList<>();
        marker.ask(Command.of("PUBLISH", "end", ""));
        while (true) {
            List<Result> message = ((Result.Array) listener.next().result()).elements();
            if (message.get(2).asString().equals("end")) {
                return all;
            }
            all.add(message.get(2).asString() + " " + message.get(3).asString());
        }
    }
}
