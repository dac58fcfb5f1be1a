package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.Programs;
import dev.huck.harness.RedisServer;
import dev.huck.harness.Wire;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each command and subcommand of a real redis-server is either the clone's too, or in the manual's list of what is missing. */
@Tag("ci")
class CommandListIT {
    private static final Path MANUAL = Path.of("..", "docs", "redis.md");
    private static final String HEADING = "## Commands that are missing";

    @TempDir
    Path folder;

    @Test
    void manualListsExactlyTheCommandsThatAreMissing() throws Exception {
        Programs.require("redis-server");
        try (RedisServer redis = new RedisServer(folder);
                ClusterProcesses cluster = new ClusterProcesses(folder).grow(1);
                Wire there = new Wire(redis.port());
                Wire here = new Wire(cluster.awaitLeader().port())) {
            if (!((String) there.call("INFO", "server")).contains("redis_version:7.0.")) {
                Programs.skip("redis-server is not version 7.0");
            }
            Set<String> missing = commands(there);
            missing.removeAll(commands(here));
            assertEquals(listed(), missing);
        }
    }

    private static Set<String> commands(Wire server) throws IOException {
        Set<String> names = new TreeSet<>();
        ((List<?>) server.call("COMMAND", "LIST")).forEach(name -> names.add((String) name));
        return names;
    }

    /** The names in the first column of the table, as {@code COMMAND LIST} writes them. */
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
