package dev.huck.spring;

import dev.huck.client.HuckClient;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.Health;
import dev.huck.raft.api.Result;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Connects the application to nodes that run elsewhere. */
@Configuration(proxyBeanMethods = false)
@Conditional(ClientConfiguration.HasNodes.class)
@ConditionalOnMissingBean(ClusterConnection.class)
final class ClientConfiguration {
    private static final Duration HEALTH_TIMEOUT = Duration.ofSeconds(3);

    static final class HasNodes implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return new HuckProperties(context.getEnvironment())
                    .text(HuckProperties.CLIENT_NODES)
                    .isPresent();
        }
    }

    @Bean(ClusterConnection.BEAN_NAME)
    ClusterConnection huckConnection(HuckProperties properties, ObjectProvider<SslBundles> bundles) {
        properties.requireUnset(HuckProperties.NODE, "huck.client.nodes makes the application a client");
        Optional<BundleSslContext> tls = properties
                .text(HuckProperties.CLIENT_SSL_BUNDLE)
                .map(name -> new BundleSslContext(bundles.getObject(), name));
        List<RedisURI> seeds = Stream.of(properties
                        .text(HuckProperties.CLIENT_NODES)
                        .orElseThrow()
                        .split(","))
                .map(address -> seed(address, properties))
                .toList();
        return new ClusterConnection(
                group -> {
                    HuckClient.Builder client =
                            HuckClient.builder().group(group).timeout(properties.timeout());
                    seeds.forEach(client::seed);
                    tls.ifPresent(client::sslContext);
                    return client.build();
                },
                ClientConfiguration::health);
    }

    @Bean(destroyMethod = "")
    @Lazy(false)
    @ConditionalOnMissingBean
    HuckClient huckClient(ClusterConnection connection) {
        return (HuckClient) connection.client(Groups.DEFAULT);
    }

    private static RedisURI seed(String address, HuckProperties properties) {
        RedisURI given = RedisURI.create(address.contains("://") ? address : "redis://" + address);
        RedisURI.Builder uri = RedisURI.builder(given);
        properties
                .text(HuckProperties.CLIENT_PASSWORD)
                .ifPresentOrElse(
                        password -> uri.withAuthentication(
                                properties.text(HuckProperties.CLIENT_USERNAME).orElse("default"), password),
                        () -> properties.requireUnset(
                                HuckProperties.CLIENT_USERNAME, "huck.client.password is not set"));
        return uri.build();
    }

    /** Asks the connected node of each group whether it is ready. */
    private static Health health(Map<String, Client> clients) {
        List<CompletableFuture<Health.Check>> checks = new ArrayList<>();
        clients.forEach((group, client) -> checks.add(((HuckClient) client)
                .ask(HEALTH_TIMEOUT, Command.of("RAFT", "READY"))
                .thenApply(answer -> answer.result() instanceof Result.Error error
                        ? new Health.Check("group:" + group, false, error.message())
                        : new Health.Check("group:" + group, true, "ready"))
                .toCompletableFuture()));
        return new Health(checks.stream().map(CompletableFuture::join).toList());
    }
}
