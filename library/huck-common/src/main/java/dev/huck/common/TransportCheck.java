package dev.huck.common;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.spi.Providers;
import dev.huck.raft.api.spi.SecurityOption;
import dev.huck.raft.api.spi.Transport;
import dev.huck.raft.api.spi.TransportProvider;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Compares a node's security options with what its transport declares, and checks the listening address. */
public final class TransportCheck {
    private static final Options DEFAULTS = Options.builder().build();

    /** An option counts as set if it differs from its default. */
    private record Setting(String name, SecurityOption duty, Function<Options, Object> value) {}

    private static final List<Setting> SETTINGS = List.of(
            new Setting("--auth", SecurityOption.PASSWORD, Options::password),
            new Setting("--peer-secret", SecurityOption.PEER_SECRET, Options::peerSecret),
            new Setting("--peer-secret-before", SecurityOption.PEER_SECRET, Options::peerSecretBefore),
            new Setting("--tls-cert", SecurityOption.TLS, Options::tlsCert),
            new Setting("--tls-key", SecurityOption.TLS, Options::tlsKey),
            new Setting("--tls-ca", SecurityOption.TLS, Options::tlsCa),
            new Setting("--tls-keystore", SecurityOption.TLS_CONTEXT, Options::tlsKeystore),
            new Setting("--tls-truststore", SecurityOption.TLS_CONTEXT, Options::tlsTruststore),
            new Setting("tlsContext", SecurityOption.TLS_CONTEXT, Options::tlsContext),
            new Setting("--max-connections", SecurityOption.CLIENT_LIMITS, Options::maxConnections),
            new Setting("--max-arguments", SecurityOption.CLIENT_LIMITS, Options::maxArguments),
            new Setting("--max-output", SecurityOption.CLIENT_LIMITS, Options::maxOutputBytes),
            new Setting("--idle-timeout", SecurityOption.CLIENT_LIMITS, Options::idleTimeout),
            new Setting("--partial-command-timeout", SecurityOption.CLIENT_LIMITS, Options::partialCommandTimeout),
            new Setting("--cluster-port", SecurityOption.CLUSTER_PORTS, Options::clusterPort));

    private final TransportProvider provider;
    private final Options options;
    private final Set<SecurityOption> declared;

    /** Creates the check of the transport that the options choose; fails if there is no such transport. */
    public TransportCheck(Options options) {
        this(Providers.choose(TransportProvider.class, TransportProvider::name, options.transport()), options);
    }

    TransportCheck(TransportProvider provider, Options options) {
        this.provider = provider;
        this.declared = provider.securityOptions().map(Set::copyOf).orElse(Set.of());
        this.options = withHost(options);
    }

    /** Most socket libraries take a missing host for all addresses. */
    private static Options withHost(Options options) {
        return HostPort.parse(options.address())
                .filter(address -> address.host().isEmpty() && address.port() >= 0)
                .map(address -> options.toBuilder()
                        .address("127.0.0.1:" + address.port())
                        .build())
                .orElse(options);
    }

    /** Does what {@link #check} does, unless there is no transport at all: an engine may need none. */
    public static void checkIfAny(Options options) {
        if (!Providers.all(TransportProvider.class).isEmpty()) {
            new TransportCheck(options).check();
        }
    }

    /**
     * Refuses options that the transport does not honour, and an unprotected address. Opens nothing.
     *
     * @throws HuckException.StartFailed with a message that says what to change
     */
    public void check() {
        List<Setting> ignored =
                setOptions().stream().filter(setting -> lacks(setting.duty())).toList();
        if (!ignored.isEmpty()) {
            throw refusal(this + " does not honour " + names(ignored) + "; leave "
                    + (ignored.size() == 1 ? "that option" : "those options")
                    + " out, or choose another transport (--transport)"
                    + (provider.securityOptions().isEmpty()
                            ? ". A transport declares what it honours in TransportProvider.securityOptions()"
                            : ""));
        }
        checkAddress(options.address());
        if (options.password().isPresent() && letsPeersAvoidPasswords()) {
            throw refusal(objectionToPasswords());
        }
    }

    private boolean letsPeersAvoidPasswords() {
        return Exposure.reliesOnPasswords(options) && !(provider instanceof PeerPasswords.CarrierProvider);
    }

    private String objectionToPasswords() {
        return this + " does not ask peers for a password, so anyone who can reach the port could join and read and"
                + " change everything; "
                + (lacksPeerAuthentication()
                        ? "choose another transport (--transport)"
                        : "give all nodes a secret (--peer-secret-file) or certificates (--tls-ca)")
                + ", or use --insecure";
    }

    private void checkAddress(String address) {
        if (reach(address) != Reach.NETWORK || options.insecure()) {
            return;
        }
        // The usual advice would name options that this transport can't have.
        if (lacks(SecurityOption.PASSWORD) || lacksPeerAuthentication()) {
            throw refusal("refusing to listen on " + address + ": " + this + " can't authenticate "
                    + (lacks(SecurityOption.PASSWORD) ? "clients" : "peers")
                    + ", so anyone who can reach the port could read and change everything; choose another transport"
                    + " (--transport), or listen on loopback, or use --insecure");
        }
        Exposure.check(options, HostPort.parse(address).orElseThrow());
    }

    /**
     * Checks the options, and binds the transport.
     *
     * @param warn receives what the operator should know about the transport
     */
    public Transport open(Consumer<String> warn) throws IOException {
        check();
        Transport transport = provider.open(options);
        try {
            // A transport may have bound another host than it was given. It serves nobody before it is started.
            checkAddress(transport.address());
        } catch (RuntimeException e) {
            transport.close();
            throw e;
        }
        warnings(transport.address()).forEach(warn);
        return transport;
    }

    private List<String> warnings(String address) {
        List<String> warnings = new ArrayList<>();
        if (options.password().isPresent() && lacksPeerAuthentication()) {
            warnings.add(this + " can't authenticate peers, so whoever reaches " + address
                    + " can read and change everything without the password");
        }
        Reach reach = reach(address);
        if (reach == Reach.NETWORK && lacks(SecurityOption.CLIENT_LIMITS)) {
            warnings.add(this + " does not limit clients, so whoever reaches " + address + " can exhaust this node");
        }
        if (reach == Reach.UNKNOWN && !Exposure.missing(options).isEmpty()) {
            warnings.add("this node lacks authentication, and can't tell whether other machines can reach '" + address
                    + "'; make sure that they can't");
        }
        return warnings;
    }

    /** Returns why this node must not create or change the user with this name; empty if it may. */
    public Optional<String> objectionToUser(String name) {
        if (lacks(SecurityOption.PASSWORD)) {
            return Optional.of(this + " does not honour passwords and users; choose another transport (--transport)");
        }
        return Exposure.canRequireLogin(name) && letsPeersAvoidPasswords()
                ? Optional.of(objectionToPasswords())
                : Optional.empty();
    }

    private boolean lacks(SecurityOption option) {
        return !declared.contains(option);
    }

    private boolean lacksPeerAuthentication() {
        return lacks(SecurityOption.PEER_SECRET) && lacks(SecurityOption.TLS);
    }

    private List<Setting> setOptions() {
        return SETTINGS.stream()
                .filter(setting ->
                        !setting.value().apply(options).equals(setting.value().apply(DEFAULTS)))
                .toList();
    }

    private static String names(List<Setting> settings) {
        return settings.stream().map(Setting::name).collect(Collectors.joining(", "));
    }

    private enum Reach {
        LOOPBACK,
        NETWORK,
        /** The address names no host. It may be a path or a name within the process, or the transport refuses it. */
        UNKNOWN
    }

    private static Reach reach(String address) {
        HostPort at = HostPort.parse(address).orElse(null);
        if (at == null || at.host().isEmpty() || at.port() < 0) {
            return Reach.UNKNOWN;
        }
        try {
            return InetAddress.getByName(at.host()).isLoopbackAddress() ? Reach.LOOPBACK : Reach.NETWORK;
        } catch (UnknownHostException e) {
            return Reach.UNKNOWN;
        }
    }

    private static HuckException refusal(String why) {
        return new HuckException.StartFailed("ERR " + why, null);
    }

    @Override
    public String toString() {
        return "the transport '" + provider.name() + "'";
    }
}
