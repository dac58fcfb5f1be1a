package dev.huck.released;

import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.huck.harness.Layout;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RespTestClient;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Writes every kind of replicated state to a running cluster, so that a comparison of its replicas has something to compare.
 * In the commands, ? stands for a name that differs in each round.
 */
enum SampleData {
    CLONE("""
            SET {?}string LONG
            APPEND {?}string more
            SET {?}expires soon PX 50
            SET {?}stays long EX 100000
            INCRBYFLOAT {?}float 10.1
            SETBIT {?}bits 100 1
            PFADD {?}hll a b c
            RPUSH {?}list c a LONG b
            BLPOP {?}list 1
            HSET {?}hash z 1 a 2
            HSET {?}large-hash z LONG a 2
            HEXPIRE {?}hash 100000 FIELDS 1 a
            HPEXPIRE {?}large-hash 50 FIELDS 1 a
            SADD {?}set 10 9 100 7
            SPOP {?}set
            SADD {?}large-set LONG b
            ZADD {?}zset 1.5 a 2 LONG
            GEOADD {?}geo 13.361389 38.115556 Palermo
            XADD {?}stream * field first
            XADD {?}stream * field second
            XGROUP CREATE {?}stream group 0
            XREADGROUP GROUP group reader COUNT 1 STREAMS {?}stream >
            COPY {?}stream {?}copy
            SCRIPT LOAD return'?'
            EVAL return(redis.call('SET',KEYS[1],math.random(1000000))) 1 {?}random
            FUNCTION LOAD REPLACE LIBRARY
            CONFIG SET maxmemory-policy allkeys-lfu
            MGET {?}string {?}stays
            """),
    COORDINATOR("""
            BLOB PUT /?/blob first
            BLOB PUT /?/blob second TYPE text/html
            BLOB PUT /?/gone soon
            DELETE /?/gone
            BLOB PUT /?/expires soon TTL 1
            BLOB PUT /?/stays long TTL 100000
            CREATE queue /?/queue
            QUEUE PUSH /?/queue a
            CREATE set /?/set
            SET INSERT /?/set member
            SESSION OPEN TTL 3600 LABEL ? ID SESSION-ID
            BLOB PUT /?/registered address SESSION SESSION-ID
            LOCK ACQUIRE /?/shared SHARED SESSION SESSION-ID REQUEST 1
            ELECTION CAMPAIGN /?/election host:1234 SESSION SESSION-ID REQUEST 2
            SEMAPHORE SET /?/semaphore 5
            SEMAPHORE ACQUIRE /?/semaphore PERMITS 3 SESSION SESSION-ID REQUEST 3
            BARRIER AWAIT /?/barrier 1 SESSION SESSION-ID REQUEST 5
            LOCK ACQUIRE /?/abandoned TTL 5
            """);

    private final String commands;

    SampleData(String commands) {
        this.commands = commands;
    }

    /**
     * Writes three rounds, and has the nodes take snapshots at different points. After a restart, they therefore hold the same
     * data from the release's snapshot and from a replay of its log.
     */
    void writeWithSnapshots(List<NodeProcess> nodes, Layout layout) throws IOException {
        for (int round = 0; round < nodes.size(); round++) {
            write(nodes.get(round), layout, "round" + round);
            if (round == 0) {
                continue;
            }
            for (String group : layout.groups()) {
                try (RespTestClient client = new RespTestClient(nodes.get(round).port())) {
                    if (layout != Layout.ONE_GROUP) {
                        require(client, "RAFT", "GROUP", "USE", group);
                    }
                    require(client, "RAFTSNAPSHOT");
                }
            }
        }
    }

    void write(NodeProcess node, Layout layout, String name) throws IOException {
        Map<String, String> placeholders = Map.of(
                "LONG", "x".repeat(100),
                "SESSION-ID", new UUID(0, name.hashCode()).toString(),
                "LIBRARY", "#!lua name=?\nredis.register_function('?', function() return 1 end)");
        try (RespTestClient client = layout.connect(node)) {
            for (String line : commands.lines().toList()) {
                Object[] words = Stream.of(line.split(" "))
                        .map(word -> placeholders.getOrDefault(word, word).replace("?", name))
                        .toArray();
                Object reply =
                        client.pipelineWithRetry(List.<Object[]>of(words)).get(0);
                // A repeated command may find that its first attempt has created something.
                assertFalse(
                        reply instanceof RespTestClient.ErrorReply error
                                && !error.message().matches("(?i).*exists.*"),
                        line + ": " + reply);
            }
        }
    }

    private static void require(RespTestClient client, Object... words) throws IOException {
        Object reply = client.pipelineWithRetry(List.<Object[]>of(words)).get(0);
        assertFalse(reply instanceof RespTestClient.ErrorReply, String.valueOf(reply));
    }
}
