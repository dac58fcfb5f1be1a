package dev.huck.example.clone;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.huck.common.HashSlot;
import dev.huck.harness.RecordedReply;
import dev.huck.harness.RespTestClient;
import dev.huck.raft.api.Command;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.Connection;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisProtocol;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.exceptions.JedisMovedDataException;
import redis.clients.jedis.providers.ClusterConnectionProvider;

/** An application of a Redis Cluster, on Jedis's cluster connections. Replies are lists of tokens, as in {@link RecordedReply#resp2Tokens}. */
final class ClusterApplication implements AutoCloseable {
    private static final int SHARDS = ClusterPortFixture.SHARDS;
    private static final int MAX_REDIRECTS = 5;

    private final ClusterConnectionProvider cluster;
    private final List<RespTestClient> subscribers = new ArrayList<>();

    ClusterApplication(int seedPort) {
        cluster = new ClusterConnectionProvider(
                Set.of(new HostAndPort("127.0.0.1", seedPort)),
                DefaultJedisClientConfig.builder()
                        .protocol(RedisProtocol.RESP2)
                        .timeoutMillis(60_000)
                        .build());
    }

    /** Sends commands to the master of a slot, and follows {@code MOVED}. Returns each command's reply. */
    List<List<String>> ask(int slot, List<Command> commands) {
        int target = slot;
        for (int redirects = 0; ; redirects++) {
            try (Connection connection = cluster.getConnectionFromSlot(target)) {
                commands.forEach(command -> connection.sendCommand(arguments(command)));
                List<Object> replies = connection.getMany(commands.size());
                Optional<JedisMovedDataException> moved = replies.stream()
                        .filter(JedisMovedDataException.class::isInstance)
                        .map(JedisMovedDataException.class::cast)
                        .findFirst();
                if (moved.isEmpty() || redirects == MAX_REDIRECTS) {
                    return replies.stream().map(ClusterApplication::tokens).toList();
                }
                target = moved.get().getSlot();
                cluster.renewSlotCache(connection);
            }
        }
    }

    List<String> ask(int slot, Command command) {
        return ask(slot, List.of(command)).get(0);
    }

    /** Sends a command to each master that the client knows, whether or not that is still a master. */
    List<List<String>> askAllMasters(Command command) {
        return IntStream.range(0, SHARDS)
                .mapToObj(shard -> ask(HashSlot.firstOf(shard, SHARDS), command))
                .toList();
    }

    /** Returns the keys that a scan of each known master finds. */
    List<Set<String>> scanAllMasters() {
        List<Set<String>> all = new ArrayList<>();
        for (int shard = 0; shard < SHARDS; shard++) {
            Set<String> keys = new TreeSet<>();
            String cursor = "0";
            do {
                List<String> page = ask(HashSlot.firstOf(shard, SHARDS), Command.of("SCAN", cursor, "COUNT", 3));
                cursor = page.get(1).substring(1);
                keys.addAll(page.subList(3, page.size()));
            } while (!cursor.equals("0"));
            all.add(keys);
        }
        return all;
    }

    private static CommandArguments arguments(Command command) {
        CommandArguments arguments =
                new CommandArguments(() -> command.typedName().getBytes(ISO_8859_1));
        IntStream.range(0, command.count()).forEach(i -> arguments.add(command.bytes(i)));
        return arguments;
    }

    private static List<String> tokens(@Nullable Object reply) {
        if (reply instanceof List<?> elements) {
            return Stream.concat(
                            Stream.of("*" + elements.size()), elements.stream().flatMap(each -> tokens(each).stream()))
                    .toList();
        } else if (reply instanceof JedisDataException error) {
            return List.of("-" + error.getMessage().replaceAll("127.0.0.1:\\d+", "ADDRESS"));
        } else if (reply instanceof byte[] text) {
            return List.of("$" + new String(text, ISO_8859_1));
        }
        return List.of(reply == null ? "null" : ":" + reply);
    }

    /** Reads the topology, and subscribes at each master to its key events and to some channels. */
    void subscribe() throws IOException {
        unsubscribe();
        cluster.renewSlotCache();
        askAllMasters(Command.of("CONFIG", "SET", "notify-keyspace-events", "KEA"));
        for (int shard = 0; shard < SHARDS; shard++) {
            RespTestClient subscriber = new RespTestClient(
                    cluster.getNode(HashSlot.firstOf(shard, SHARDS)).getPort());
            subscribers.add(subscriber);
            subscriber.call("CLIENT", "SETNAME", "subscriber" + shard);
            subscriber.call("PSUBSCRIBE", "__key*");
            subscriber.call("SUBSCRIBE", "channel" + shard);
            subscriber.call("SSUBSCRIBE", ClusterPortFixture.KEY_OF_SHARD.get(shard));
        }
    }

    /** Returns what each master has sent to its subscriber since the last call. Only the key events have a defined order. */
    List<List<String>> takeMessages() throws IOException {
        List<List<String>> all = new ArrayList<>();
        for (int shard = 0; shard < SHARDS; shard++) {
            String marker = "{" + ClusterPortFixture.KEY_OF_SHARD.get(shard) + "}marker";
            int slot = HashSlot.of(marker.getBytes(ISO_8859_1));
            ask(slot, List.of(Command.of("SET", marker, 1), Command.of("DEL", marker)));
            List<String> events = new ArrayList<>();
            List<String> messages = new ArrayList<>();
            // Redis passes a message to the other nodes in the background, so each master sends a last one.
            askAllMasters(Command.of("PUBLISH", "channel" + shard, "last"));
            for (int awaited = SHARDS + 1; awaited > 0; ) {
                String next = String.valueOf(subscribers.get(shard).receive());
                awaited -= next.endsWith(", last]") || next.endsWith(":del, " + marker + "]") ? 1 : 0;
                (next.startsWith("[pmessage") ? events : messages).add(next);
            }
            all.add(events.stream().distinct().toList());
            all.add(messages.stream().sorted().toList());
        }
        return all;
    }

    private void unsubscribe() throws IOException {
        for (RespTestClient subscriber : subscribers) {
            subscriber.call("RESET");
            subscriber.close();
        }
        subscribers.clear();
    }

    @Override
    public void close() throws IOException {
        for (RespTestClient subscriber : subscribers) {
            subscriber.close();
        }
        cluster.close();
    }
}
