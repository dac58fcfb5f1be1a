package dev.huck.matrix;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * The node configurations against which the clients are tested. {@code -Dhuck.matrix=tls,moved} selects some variants,
 * and {@code all} selects every variant.
 */
public enum ClientMatrixClusterVariant {
    /** Default options, with which followers forward commands. Only this variant runs if none is selected. */
    FORWARD,
    /** TLS, and a user who has only the permissions that an application needs. */
    TLS,
    /**
     * The TLS variant for Redisson alone, selected together with TLS. Redisson's many threads and handshakes would
     * starve other clients on a small host.
     */
    TLS_REDISSON,
    MOVED,
    SENTINEL,
    RATIS;

    static List<ClientMatrixClusterVariant> chosen() {
        String names = System.getProperty("huck.matrix", "forward");
        return names.equals("all")
                ? List.of(values())
                : Arrays.stream(names.split(","))
                        .map(name -> valueOf(name.toUpperCase(Locale.ROOT)))
                        .flatMap(variant -> variant == TLS ? Stream.of(TLS, TLS_REDISSON) : Stream.of(variant))
                        .toList();
    }

    /** Whether this variant is selected by {@code -Dhuck.matrix}. */
    public boolean isChosen() {
        return chosen().contains(this);
    }

    /** Whether a client test case is run against this variant. */
    boolean appliesTo(RedisClientMatrixRow row) {
        boolean isOwn = row.client().startsWith("huck-client");
        return switch (this) {
            case FORWARD -> true;
            case TLS -> !row.client().equals("Redisson");
            case TLS_REDISSON -> row.client().equals("Redisson");
            case MOVED ->
                isOwn
                        || row.mode() == ClientConnectionMode.CLUSTER
                        || row.client().equals("redis-cli -c");
            case SENTINEL -> isOwn || row.mode() == ClientConnectionMode.SENTINEL;
            case RATIS -> row.mode() == ClientConnectionMode.PLAIN || row.mode() == ClientConnectionMode.LEADER;
        };
    }

    boolean isSecure() {
        return this == TLS || this == TLS_REDISSON;
    }

    /** Whether followers forward their clients' commands to the leader instead of redirecting the clients. */
    boolean forwards() {
        return this != MOVED && this != SENTINEL;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
