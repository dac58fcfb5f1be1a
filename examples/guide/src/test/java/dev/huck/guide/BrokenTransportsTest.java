package dev.huck.guide;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Options;
import dev.huck.raft.api.redis.RedisSession;
import dev.huck.raft.api.spi.Gateway;
import dev.huck.raft.api.spi.Providers;
import dev.huck.raft.api.spi.SecurityOption;
import dev.huck.raft.api.spi.Session;
import dev.huck.raft.api.spi.Transport;
import dev.huck.raft.api.spi.TransportProvider;
import dev.huck.raft.testkit.transport.ProtocolClient;
import dev.huck.raft.testkit.transport.TransportContract;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** A transport that declares a security option and ignores it, or a part of it, fails {@link TransportContract}. */
@Tag("ci")
class BrokenTransportsTest {
    private static final TransportProvider SAMPLE = new SocketTransportProvider();
    private static final TransportProvider REDCON =
            Providers.choose(TransportProvider.class, TransportProvider::name, "redcon");

    private interface Opener {
        Transport open(Options options) throws IOException;
    }

    private record Provider(Optional<Set<SecurityOption>> securityOptions, Opener opener) implements TransportProvider {
        @Override
        public String name() {
            return "broken";
        }

        @Override
        public Transport open(Options options) throws IOException {
            return opener.open(options);
        }
    }

    /** Returns the contract of a transport that declares one option. */
    private static TransportContract declaring(SecurityOption option, Opener opener) {
        return contract(new Provider(Optional.of(Set.of(option)), opener), Duration.ofSeconds(30));
    }

    /** Returns the contract of a transport that fails by not doing something, so that the test waits in vain. */
    private static TransportContract neglecting(SecurityOption option, Opener opener) {
        return contract(new Provider(Optional.of(Set.of(option)), opener), Duration.ofMillis(500));
    }

    private static TransportContract contract(TransportProvider provider, Duration timeout) {
        return new TransportContract() {
            @Override
            protected TransportProvider provider() {
                return provider;
            }

            @Override
            protected Optional<ProtocolClient> client(String address) throws IOException {
                return Optional.of(new RespClient(address));
            }

            @Override
            protected Duration securityTestTimeout() {
                return timeout;
            }
        };
    }

    private static void assertFails(String message, Executable test) {
        String failure = String.valueOf(assertThrows(AssertionError.class, test).getMessage());
        assertTrue(failure.contains(message), failure);
    }

    private static Options.Builder onlyAddress(Options options) {
        return Options.builder().address(options.address());
    }

    private interface Replacement {
        Object call(Object[] arguments, Callable<Object> original) throws Exception;
    }

    /** Returns an object in which one method is replaced. */
    private static <T> T replace(Class<T> type, T real, String name, Replacement replacement) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> method.getName().equals(name)
                        ? replacement.call(arguments, () -> method.invoke(real, arguments))
                        : method.invoke(real, arguments)));
    }

    private static Transport withSessions(Transport real, UnaryOperator<Session> change) {
        return replace(Transport.class, real, "start", (arguments, start) -> {
            arguments[0] = replace(
                    Gateway.class,
                    (Gateway) arguments[0],
                    "connected",
                    (connection, connected) -> change.apply((Session) connected.call()));
            return start.call();
        });
    }

    @Test
    void aTransportThatDeclaresNothingFails() {
        TransportContract silent = contract(new Provider(Optional.empty(), SAMPLE::open), Duration.ZERO);
        assertFails("override TransportProvider.securityOptions()", silent::theProviderDeclaresItsSecurityOptions);
        contract(new Provider(Optional.of(Set.of()), SAMPLE::open), Duration.ZERO)
                .theProviderDeclaresItsSecurityOptions();
    }

    @Test
    void aPasswordCannotBeDeclaredWithoutATestClient() {
        TransportContract withoutClient = new TransportContract() {
            @Override
            protected TransportProvider provider() {
                return SAMPLE;
            }
        };
        assertFails("override client()", withoutClient::noCommandRunsBeforeItsOwnClientHasLoggedIn);
    }

    @Test
    void aTransportThatLogsItsClientsInFails() {
        Opener broken = options -> withSessions(SAMPLE.open(options), session -> {
            session.login(null, options.password().orElseThrow().getBytes(UTF_8));
            return session;
        });
        assertFails(
                "a command was run before the login",
                declaring(SecurityOption.PASSWORD, broken)::noCommandRunsBeforeItsOwnClientHasLoggedIn);
    }

    @Test
    void aTransportThatSharesALoginAmongClientsFails() {
        AtomicReference<byte[]> password = new AtomicReference<>(new byte[0]);
        Opener broken = options -> withSessions(REDCON.open(options), session -> {
            session.login(null, password.get());
            return replace(RedisSession.class, RedisSession.of(session), "login", (arguments, login) -> {
                Object error = login.call();
                if (error == null) {
                    password.set((byte[]) arguments[1]);
                }
                return error;
            });
        });
        assertFails(
                "one client's login has admitted another",
                declaring(SecurityOption.PASSWORD, broken)::noCommandRunsBeforeItsOwnClientHasLoggedIn);
    }

    @Test
    void aTransportThatAnswersItsOwnCommandsWithoutALoginFails() {
        Opener broken = options -> withSessions(
                REDCON.open(options),
                session -> replace(RedisSession.class, RedisSession.of(session), "refusal", (command, ask) -> null));
        assertFails(
                "asks Session.refusal",
                neglecting(SecurityOption.PASSWORD, broken)::theTransportsOwnCommandsNeedALoginToo);
    }

    @Test
    void aTransportThatIgnoresThePeerSecretFails() {
        Opener broken = options -> SAMPLE.open(onlyAddress(options).build());
        assertFails(
                "secret", declaring(SecurityOption.PEER_SECRET, broken)::aPeerWithoutTheSecretGetsAndDeliversNothing);
    }

    @Test
    void aTransportThatIgnoresThePreviousSecretFails() {
        Opener broken = options -> {
            Options.Builder rest = onlyAddress(options);
            options.peerSecret().ifPresent(rest::peerSecret);
            return SAMPLE.open(rest.build());
        };
        assertFails(
                "peerSecretBefore",
                neglecting(SecurityOption.PEER_SECRET, broken)::thePeerSecretCanBeIntroducedAndChangedNodeByNode);
    }

    @Test
    void aTransportThatIgnoresTlsFails() {
        Opener broken = options -> SAMPLE.open(onlyAddress(options).build());
        assertFails(
                "a client was served without TLS",
                declaring(SecurityOption.TLS, broken)::plainTextIsNeitherServedNorSentWithTls);
    }

    @Test
    void aTransportThatTrustsEveryAuthorityFails() {
        Opener broken = options -> {
            if (options.tlsCa().isPresent()) {
                Path trusted = options.tlsCa().get();
                Path other = trusted.getParent().resolveSibling("untrusted").resolve(trusted.getFileName());
                Files.write(trusted, Files.readAllBytes(other), StandardOpenOption.APPEND);
            }
            return SAMPLE.open(options);
        };
        assertFails("an untrusted certificate", declaring(SecurityOption.TLS, broken)::anUntrustedCertificateIsRefused);
    }

    @Test
    void aTransportThatIgnoresALimitFails() {
        Opener broken = options -> SAMPLE.open(onlyAddress(options).build());
        TransportContract lenient = declaring(SecurityOption.CLIENT_LIMITS, broken);
        assertFails("maxArguments", lenient::aCommandBeyondTheLimitsIsRefused);
        assertFails("maxConnections", lenient::aClientBeyondMaxConnectionsIsRefused);
        TransportContract patient = neglecting(SecurityOption.CLIENT_LIMITS, broken);
        assertFails("maxOutputBytes", patient::aClientThatDoesNotReadIsDisconnected);
        assertFails("idleTimeout", patient::anIdleClientIsDisconnected);
        assertFails("partialCommandTimeout", patient::aClientWithHalfACommandIsDisconnected);
    }

    @Test
    void aTransportThatOpensNoClusterPortFails() {
        assertFails(
                "a client was not served at",
                declaring(SecurityOption.CLUSTER_PORTS, SAMPLE::open)::clientsAreServedAtAClusterPort);
    }

    @Test
    void aTransportThatListensOnAFurtherAddressFails() {
        Opener broken = options -> {
            Transport real = SAMPLE.open(options);
            Transport further = SAMPLE.open(options.toBuilder()
                    .address(real.address().replace("127.0.0.1", "127.0.0.2"))
                    .build());
            return replace(Transport.class, real, "close", (none, close) -> {
                further.close();
                return close.call();
            });
        };
        assertFails(
                "also listens on other addresses",
                declaring(SecurityOption.PASSWORD, broken)::theTransportListensOnlyOnTheGivenAddress);
    }
}
