package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.Programs;
import dev.huck.harness.RedisServer;
import dev.huck.harness.Wire;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What clients and tools ask of a server rather than of its data: the same replies as those of a real redis-server. */
@Tag("ci")
class NodeAgreementIT {
    /** One command a line; both servers are new. */
    private static final String COMMANDS =
            """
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
            MODULE LIST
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

    @TempDir
    Path folder;

    @Test
    void serverCommandsGetTheRepliesOfRedis() throws Exception {
        Programs.require("redis-server");
        List<String> theirs = new ArrayList<>();
        List<String> ours = new ArrayList<>();
        try (RedisServer redis = new RedisServer(folder);
                ClusterProcesses cluster = new ClusterProcesses(folder).grow(1);
                Wire there = new Wire(redis.port());
                Wire here = new Wire(cluster.awaitLeader().port())) {
            for (String line : COMMANDS.lines().toList()) {
                Object[] words = line.split(" ");
                theirs.add(line + " -> " + there.call(words));
                ours.add(line + " -> " + here.call(words));
            }
        }
        assertEquals(String.join("\n", theirs), String.join("\n", ours));
    }
}
