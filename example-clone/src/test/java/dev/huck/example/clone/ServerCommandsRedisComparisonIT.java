package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.ReferenceRedisServer;
import dev.huck.harness.RequiredPrograms;
import dev.huck.harness.RespTestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares the replies to server administration commands, such as {@code CONFIG} and {@code CLIENT}, with those of a
 * real redis-server.
 */
@Tag("ci")
class ServerCommandsRedisComparisonIT {
    private static final Path MANUAL = Path.of(System.getProperty("huck.home"), "docs/redis/compatibility.md");
    private static final String HEADING = "## Commands that are missing";

    /** The commands to compare, one per line. Both servers start in their initial state. */
    private static final String COMMANDS = """
            READONLY x
            WAIT 0 -1
            WAIT 0 x
            WAIT x 1
            CONFIG GET save
            CONFIG GET
            CONFIG SET nix 1
            CONFIG SET save
            CONFIG SET slowlog-max-len -1 slowlog-log-slower-than 5
            CONFIG GET slowlog-log-slower-than
            CONFIG SET slowlog-log-slower-than 5000000 SLOWLOG-MAX-LEN 7
            CONFIG GET slowlog-m*
            CONFIG SET slowlog-max-len 1 slowlog-max-len 2
            CONFIG SET databases 3
            CONFIG SET list-max-listpack-size 7
            CONFIG RESETSTAT
            CONFIG NIX
            SLOWLOG RESET
            SLOWLOG LEN
            SLOWLOG GET
            SLOWLOG GET x
            SLOWLOG GET -2
            LATENCY LATEST
            LATENCY HISTORY command
            LATENCY RESET
            LATENCY GRAPH command
            BGREWRITEAOF
            MEMORY USAGE nix
            MEMORY USAGE nix SAMPLES
            MEMORY USAGE nix SAMPLES 5
            MEMORY USAGE nix EXAMPLES 5
            MEMORY USAGE
            CLIENT SETNAME a b
            CLIENT GETNAME
            CLIENT NO-EVICT ON
            CLIENT NO-EVICT x
            CLIENT TRACKING OFF
            CLIENT TRACKINGINFO
            CLIENT GETREDIR
            CLIENT CACHING YES
            CLIENT KILL TYPE x
            CLIENT KILL TYPE pubsub
            CLIENT LIST TYPE x
            """;

    @AutoClose
    private static ReferenceRedisServer redis;

    @AutoClose
    private static ClusterProcesses cluster;

    @AutoClose
    private RespTestClient there;

    @AutoClose
    private RespTestClient here;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        RequiredPrograms.requireRedis88();
        redis = new ReferenceRedisServer(folder);
        cluster = new ClusterProcesses(folder);
        cluster.grow(1);
    }

    @BeforeEach
    void connect() throws Exception {
        there = new RespTestClient(redis.port());
        here = new RespTestClient(cluster.awaitLeader().port());
    }

    @Test
    void serverCommandsGetTheRepliesOfRedis() throws Exception {
        List<String> theirs = new ArrayList<>();
        List<String> ours = new ArrayList<>();
        for (String line : COMMANDS.lines().toList()) {
            Object[] words = line.split(" ");
            theirs.add(line + " -> " + there.call(words));
            ours.add(line + " -> " + here.call(words));
        }
        assertEquals(String.join("\n", theirs), String.join("\n", ours));
    }

    /** Every command and subcommand of Redis 7.4 must be either implemented or listed as missing in the manual. */
    @Test
    void manualListsExactlyTheCommandsThatAreMissing() throws Exception {
        Set<String> missing = commands(there);
        missing.removeAll(commands(here));
        Set<String> missingOfRedis7 = new TreeSet<>();
        for (String name : missing) {
            List<?> docs = (List<?>) ((List<?>) there.call("COMMAND", "DOCS", name)).get(1);
            if (!docs.contains("module") && ((String) docs.get(docs.indexOf("since") + 1)).matches("[1-7]\\..*")) {
                missingOfRedis7.add(name);
            }
        }
        assertEquals(listed(), missingOfRedis7);
    }

    private static Set<String> commands(RespTestClient server) throws IOException {
        Set<String> names = new TreeSet<>();
        ((List<?>) server.call("COMMAND", "LIST")).forEach(name -> names.add((String) name));
        return names;
    }

    /** Returns the command names in the first column of the manual's table, in the format of {@code COMMAND LIST}. */
    private static Set<String> listed() throws IOException {
        Set<String> names = new TreeSet<>();
        Files.readAllLines(MANUAL).stream()
                .dropWhile(line -> !line.equals(HEADING))
                .dropWhile(line -> !line.startsWith("|"))
                .takeWhile(line -> line.startsWith("|"))
                .map(row -> row.substring(1, row.indexOf('|', 1)))
                .flatMap(cell -> Pattern.compile("`(.+?)`").matcher(cell).results())
                .forEach(
                        name -> names.add(name.group(1).toLowerCase(Locale.ROOT).replace(' ', '|')));
        return names;
    }
}
