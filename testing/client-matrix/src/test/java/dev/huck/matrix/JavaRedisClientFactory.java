package dev.huck.matrix;

import dev.huck.client.HuckClient;
import dev.huck.raft.api.ExactlyOnceClient;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisURI;
import io.lettuce.core.SslOptions;
import io.lettuce.core.TimeoutOptions;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.ClusterTopologyRefreshOptions;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.api.StatefulRedisClusterConnection;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.redisson.Redisson;
import org.redisson.api.RList;
import org.redisson.api.RedissonClient;
import org.redisson.client.codec.StringCodec;
import org.redisson.config.BaseMasterSlaveServersConfig;
import org.redisson.config.Config;
import org.redisson.config.ConstantDelay;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.JedisClientConfig;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.RedisSentinelClient;
import redis.clients.jedis.UnifiedJedis;

/** Connects the Java Redis clients under test, with their default settings unless the caller passes others. */
final class JavaRedisClientFactory {
    private final @Nullable ClientCredentials login;

    /** Creates a factory whose clients use TLS and authenticate, unless the credentials are null. */
    JavaRedisClientFactory(@Nullable ClientCredentials login) {
        this.login = login;
    }

    interface PushAction {
        void push(String number) throws Exception;
    }

    static ListPushClient pusher(PushAction work, Runnable end) {
        return new ListPushClient() {
            @Override
            public void push(long number) throws Exception {
                work.push("" + number);
            }

            @Override
            public void close() {
                end.run();
            }
        };
    }

    /** Returns a node's URI in the form that Lettuce and huck-client accept. */
    private String uri(String node) {
        return login == null ? "redis://" + node : "rediss://" + login.user() + ":" + login.password() + "@" + node;
    }

    private static SslOptions trust(ClientCredentials login) {
        return SslOptions.builder().trustManager(login.authority().toFile()).build();
    }

    private HuckClient connectHuck(List<String> nodes) {
        if (login == null) {
            return HuckClient.connect(nodes.toArray(String[]::new));
        }
        HuckClient.Builder builder = HuckClient.builder().ssl(trust(login));
        nodes.forEach(node -> builder.seed(uri(node)));
        return builder.build();
    }

    ListPushClient huck(ClientConnectionMode mode, String key, List<String> nodes) {
        HuckClient client = connectHuck(nodes);
        return pusher(number -> client.call("RPUSH", key, number), client::close);
    }

    ListPushClient huckSession(ClientConnectionMode mode, String key, List<String> nodes) {
        HuckClient client = connectHuck(nodes);
        ExactlyOnceClient session = client.exactlyOnce();
        return pusher(number -> session.send("RPUSH", key, number).orThrow(), () -> {
            session.close();
            client.close();
        });
    }

    ListPushClient jedis(ClientConnectionMode mode, String key, List<String> nodes) {
        Set<HostAndPort> all = new LinkedHashSet<>();
        nodes.forEach(node -> all.add(HostAndPort.from(node)));
        JedisClientConfig config = jedisConfig();
        UnifiedJedis jedis = switch (mode) {
            case PLAIN, LEADER ->
                RedisClient.builder()
                        .hostAndPort(all.iterator().next())
                        .clientConfig(config)
                        .build();
            case CLUSTER ->
                redis.clients.jedis.RedisClusterClient.builder()
                        .nodes(all)
                        .clientConfig(config)
                        .build();
            case SENTINEL -> {
                var builder =
                        RedisSentinelClient.builder().masterName("mymaster").sentinels(all);
                yield (login == null
                                ? builder
                                : builder.sentinelClientConfig(config).clientConfig(config))
                        .build();
            }
        };
        return pusher(number -> jedis.rpush(key, number), jedis::close);
    }

    private JedisClientConfig jedisConfig() {
        DefaultJedisClientConfig.Builder config = DefaultJedisClientConfig.builder();
        if (login != null) {
            config.user(login.user())
                    .password(login.password())
                    .sslOptions(redis.clients.jedis.SslOptions.builder()
                            .truststore(login.trustStore().toFile(), ClientCredentials.STORE_PASSWORD.toCharArray())
                            .build());
        }
        return config.build();
    }

    /** Connects a Jedis cluster client that never retries. Jedis's other modes neither have nor need this setting. */
    ListPushClient jedisSingleAttempt(ClientConnectionMode mode, String key, List<String> nodes) {
        UnifiedJedis jedis = redis.clients.jedis.RedisClusterClient.builder()
                .nodes(Set.of(HostAndPort.from(nodes.get(0))))
                .maxAttempts(1)
                .build();
        return pusher(number -> jedis.rpush(key, number), jedis::close);
    }

    /**
     * Connects a Jedis cluster client that retries for 2 seconds. By default, the pause before its last attempt may
     * take the rest of 10 seconds.
     */
    ListPushClient jedisFastFailover(ClientConnectionMode mode, String key, List<String> nodes) {
        UnifiedJedis jedis = redis.clients.jedis.RedisClusterClient.builder()
                .nodes(nodes.stream().map(HostAndPort::from).collect(Collectors.toSet()))
                .maxTotalRetriesDuration(Duration.ofSeconds(2))
                .build();
        return pusher(number -> jedis.rpush(key, number), jedis::close);
    }

    /**
     * Connects a Lettuce cluster client with a short timeout. By default, a command for a dead node waits for that node
     * for a minute.
     */
    ListPushClient lettuceFastFailover(ClientConnectionMode mode, String key, List<String> nodes) {
        ClusterClientOptions options = ClusterClientOptions.builder()
                .timeoutOptions(TimeoutOptions.enabled(Duration.ofSeconds(2)))
                .topologyRefreshOptions(ClusterTopologyRefreshOptions.builder()
                        .enablePeriodicRefresh(Duration.ofMillis(500))
                        .build())
                .build();
        return lettuce(options, mode, key, nodes);
    }

    ListPushClient lettuce(ClientConnectionMode mode, String key, List<String> nodes) {
        return lettuce(
                login == null
                        ? ClientOptions.create()
                        : ClientOptions.builder().sslOptions(trust(login)).build(),
                mode,
                key,
                nodes);
    }

    ListPushClient lettuce(ClientOptions options, ClientConnectionMode mode, String key, List<String> nodes) {
        List<RedisURI> all =
                nodes.stream().map(node -> RedisURI.create(uri(node))).toList();
        if (mode == ClientConnectionMode.CLUSTER) {
            RedisClusterClient client = RedisClusterClient.create(all);
            client.setOptions(ClusterClientOptions.builder(options).build());
            StatefulRedisClusterConnection<String, String> connection = client.connect();
            return pusher(number -> connection.sync().rpush(key, number), client::shutdown);
        }
        RedisURI address = all.get(0);
        if (mode == ClientConnectionMode.SENTINEL) {
            RedisURI.Builder sentinel = RedisURI.builder().withSentinelMasterId("mymaster");
            all.forEach(sentinel::withSentinel);
            if (login != null) {
                sentinel.withSsl(true).withAuthentication(login.user(), login.password());
            }
            address = sentinel.build();
        }
        io.lettuce.core.RedisClient client = io.lettuce.core.RedisClient.create(address);
        client.setOptions(options);
        StatefulRedisConnection<String, String> connection = client.connect();
        return pusher(number -> connection.sync().rpush(key, number), client::shutdown);
    }

    ListPushClient redisson(ClientConnectionMode mode, String key, List<String> nodes) throws IOException {
        return redisson(new Config(), mode, key, nodes);
    }

    /** Connects Redisson with the settings in docs/redis/clients.md, which make it find a new leader sooner. */
    ListPushClient redissonFastFailover(ClientConnectionMode mode, String key, List<String> nodes) throws IOException {
        Config config = new Config();
        if (mode == ClientConnectionMode.CLUSTER) {
            configureFastFailover(config.useClusterServers().setScanInterval(500));
        } else {
            configureFastFailover(config.useSentinelServers().setScanInterval(500));
        }
        return redisson(config, mode, key, nodes);
    }

    private static void configureFastFailover(BaseMasterSlaveServersConfig<?> servers) {
        // Redisson uses a new leader only after opening this many connections: by default 24, each with a handshake.
        servers.setMasterConnectionMinimumIdleSize(2);
        servers.setSlaveConnectionMinimumIdleSize(2);
        servers.setTimeout(1_500);
        servers.setRetryAttempts(15);
        servers.setRetryDelay(new ConstantDelay(Duration.ofMillis(200)));
    }

    private ListPushClient redisson(Config config, ClientConnectionMode mode, String key, List<String> nodes)
            throws IOException {
        String[] all = nodes.stream()
                .map(node -> (login == null ? "redis://" : "rediss://") + node)
                .toArray(String[]::new);
        if (login != null) {
            config.setUsername(login.user())
                    .setPassword(login.password())
                    .setSslTruststore(login.trustStore().toUri().toURL())
                    .setSslTruststorePassword(ClientCredentials.STORE_PASSWORD);
            if (mode == ClientConnectionMode.SENTINEL) {
                config.useSentinelServers().setSentinelUsername(login.user()).setSentinelPassword(login.password());
            }
        }
        switch (mode) {
            case PLAIN, LEADER -> config.useSingleServer().setAddress(all[0]);
            case CLUSTER -> config.useClusterServers().addNodeAddress(all);
            case SENTINEL ->
                config.useSentinelServers().setMasterName("mymaster").addSentinelAddress(all);
        }
        RedissonClient client = Redisson.create(config);
        RList<String> list = client.getList(key, StringCodec.INSTANCE);
        return pusher(list::add, client::shutdown);
    }
}
