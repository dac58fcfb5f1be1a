package dev.huck.common;

import static dev.huck.raft.api.spi.SecurityOption.CLIENT_LIMITS;
import static dev.huck.raft.api.spi.SecurityOption.CLUSTER_PORTS;
import static dev.huck.raft.api.spi.SecurityOption.PASSWORD;
import static dev.huck.raft.api.spi.SecurityOption.PEER_SECRET;
import static dev.huck.raft.api.spi.SecurityOption.TLS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.spi.SecurityOption;
import dev.huck.raft.api.spi.Transport;
import dev.huck.raft.api.spi.TransportProvider;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The transports of this test open no sockets. */
class TransportCheckTest {
    private static final Set<SecurityOption> ALL = Set.of(PASSWORD, PEER_SECRET, TLS, CLIENT_LIMITS, CLUSTER_PORTS);

    private final List<String> events = new ArrayList<>();
    private @Nullable String boundInstead;

    /** Opens a transport, and returns the warnings. */
    private List<String> open(@Nullable Set<SecurityOption> declared, Options.Builder options) throws IOException {
        TransportProvider provider = new TransportProvider() {
            @Override
            public String name() {
                return "own";
            }

            @Override
            public Optional<Set<SecurityOption>> securityOptions() {
                return Optional.ofNullable(declared);
            }

            @Override
            public Transport open(Options given) {
                events.add("open " + given.address());
                return (Transport) Proxy.newProxyInstance(
                        Transport.class.getClassLoader(), new Class<?>[] {Transport.class}, (proxy, method, any) -> {
                            events.add(method.getName());
                            return boundInstead == null ? given.address() : boundInstead;
                        });
            }
        };
        List<String> warnings = new ArrayList<>();
        new TransportCheck(provider, options.build()).open(warnings::add);
        return warnings;
    }

    private void assertRefused(String message, @Nullable Set<SecurityOption> declared, Options.Builder options) {
        events.clear();
        assertContains(
                message,
                assertThrows(HuckException.StartFailed.class, () -> open(declared, options))
                        .getMessage());
        assertEquals(List.of(), events, "the transport was opened");
    }

    private static void assertContains(String part, @Nullable Object text) {
        assertTrue(String.valueOf(text).contains(part), String.valueOf(text));
    }

    private void assertNeeds(SecurityOption duty, String names, Options.Builder options) throws IOException {
        Set<SecurityOption> others = new HashSet<>(ALL);
        others.remove(duty);
        assertRefused("ERR the transport 'own' does not honour " + names + "; leave ", others, options);
        assertRefused(names, Set.of(), options.insecure(true));
        assertEquals(List.of(), open(ALL, options));
        assertRefused(names, null, options);
    }

    @Test
    void eachOptionIsRefusedUnlessDeclared() throws IOException {
        assertNeeds(PASSWORD, "--auth", Options.builder().password("p"));
        assertNeeds(
                PEER_SECRET,
                "--peer-secret, --peer-secret-before",
                Options.builder().peerSecret("s").peerSecretBefore("t"));
        assertNeeds(
                TLS,
                "--tls-cert, --tls-key, --tls-ca",
                Options.builder().tlsCert(Path.of("c")).tlsKey(Path.of("k")).tlsCa(Path.of("a")));
        assertNeeds(CLIENT_LIMITS, "--max-connections", Options.builder().maxConnections(5));
        assertNeeds(CLIENT_LIMITS, "--max-arguments", Options.builder().maxArguments(5));
        assertNeeds(CLIENT_LIMITS, "--max-output", Options.builder().maxOutputBytes(1 << 20));
        assertNeeds(CLIENT_LIMITS, "--idle-timeout", Options.builder().idleTimeout(Duration.ofSeconds(5)));
        assertNeeds(
                CLIENT_LIMITS,
                "--partial-command-timeout",
                Options.builder().partialCommandTimeout(Duration.ofSeconds(5)));
        assertNeeds(CLUSTER_PORTS, "--cluster-port", Options.builder().shards(2).clusterPorts(8100, 8101));
    }

    @Test
    void storesAndContextsAreRefusedByEveryTransportThatPredatesThem() throws Exception {
        Options.Builder stores = Options.builder().tlsKeystore(Path.of("k")).tlsTruststore(Path.of("t"));
        Options.Builder context = Options.builder().tlsContext(SSLContext.getDefault());
        for (Set<SecurityOption> declared : Arrays.asList(null, Set.of(TLS))) {
            assertRefused("does not honour --tls-keystore, --tls-truststore", declared, stores);
            assertRefused("does not honour tlsContext", declared, context);
        }
    }

    @Test
    void aTruststoreAuthenticatesPeersButAKeystoreOrAContextDoesNot() throws Exception {
        Set<SecurityOption> declared = Set.of(PASSWORD, PEER_SECRET, TLS, SecurityOption.TLS_CONTEXT, CLIENT_LIMITS);
        Options exposed = Options.builder().address("0.0.0.0:0").password("p").build();
        Options.Builder stores = exposed.toBuilder().tlsKeystore(Path.of("k"));
        assertRefused("an authority of your own (--tls-truststore)", declared, stores);
        assertEquals(List.of(), open(declared, stores.tlsTruststore(Path.of("t"))));
        Options.Builder context = exposed.toBuilder().tlsContext(SSLContext.getDefault());
        assertRefused("an SSLContext may trust public authorities", declared, context);
        assertEquals(List.of(), open(declared, context.peerSecret("s")));
    }

    @Test
    void withoutOptionsATransportNeedsNoDeclaration() throws IOException {
        assertEquals(List.of(), open(Set.of(), Options.builder()));
        assertEquals(List.of(), open(null, Options.builder()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.0.0.0:0", "[::]:0", "192.0.2.1:7481"})
    void everyTransportNeedsAuthenticationBeyondLoopback(String address) throws IOException {
        String refusal = "ERR refusing to listen on " + address + " without authentication: ";
        Options.Builder exposed = Options.builder().address(address);
        assertRefused(refusal, ALL, exposed);
        assertRefused("can't authenticate clients", null, exposed);
        assertRefused("can't authenticate clients", Set.of(), exposed);
        assertEquals(List.of(), open(ALL, Options.builder().address(address).insecure(true)));

        exposed.password("p");
        assertRefused(refusal, ALL, exposed);
        assertRefused("can't authenticate peers", Set.of(PASSWORD), exposed);

        exposed.peerSecret("s");
        assertEquals(List.of(), open(ALL, exposed));
        assertContains("does not limit clients", open(Set.of(PASSWORD, PEER_SECRET), exposed));
        assertRefused("does not honour --auth, --peer-secret", null, exposed);
    }

    @Test
    void aPasswordThatPeersCanAvoidIsRefused() throws IOException {
        Options.Builder options = Options.builder().password("p");
        assertRefused("everything; choose another transport", Set.of(PASSWORD), options);
        assertRefused("everything; give all nodes a secret", ALL, options);
        assertContains("without the password", open(Set.of(PASSWORD), options.insecure(true)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"/run/node.sock", "memory://a", "a"})
    void anAddressWithoutAHostStaysUsableWithAWarning(String address) throws IOException {
        assertContains(
                "can't tell whether other machines can reach '" + address + "'",
                open(null, Options.builder().address(address)));
        assertEquals("open " + address, events.get(0));
    }

    @Test
    void aTransportGetsLoopbackInPlaceOfAMissingHost() throws IOException {
        assertEquals(List.of(), open(Set.of(), Options.builder().address(":7481")));
        assertEquals("open 127.0.0.1:7481", events.get(0));
    }

    @Test
    void aTransportThatHasBoundAnotherHostIsClosed() {
        boundInstead = "0.0.0.0:7481";
        assertThrows(
                HuckException.StartFailed.class,
                () -> open(ALL, Options.builder().address(":7481")));
        assertEquals(List.of("open 127.0.0.1:7481", "address", "close"), events);
    }
}
