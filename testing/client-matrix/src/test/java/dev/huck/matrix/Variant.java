package dev.huck.matrix;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** How the nodes of the matrix are set up. {@code -Dhuck.matrix=tls,moved} chooses some, and {@code all} all of them. */
public enum Variant {
    /** As by default. The only one that runs if none is chosen. */
    FORWARD,
    /** With TLS, and a user who may only do what an application needs. */
    TLS,
    /** The same for Redisson, chosen with it: its many threads and handshakes would starve the others on a small machine. */
    TLS_REDISSON,
    MOVED,
    SENTINEL,
    RATIS;

    static List<Variant> chosen() {
        String names = System.getProperty("huck.matrix", "forward");
        return names.equals("all")
                ? List.of(values())
                : Arrays.stream(names.split(","))
                        .map(name -> valueOf(name.toUpperCase(Locale.ROOT)))
                        .flatMap(variant -> variant == TLS ? Stream.of(TLS, TLS_REDISSON) : Stream.of(variant))
                        .toList();
    }

    /** Whether it is among those that are to run. */
    public boolean isChosen() {
        return chosen().contains(this);
    }

    /** Whether such nodes are meant for a client. */
    boolean suits(Row row) {
        boolean isOwn = row.client().startsWith("huck-client");
        return switch (this) {
            case FORWARD -> true;
            case TLS -> !row.client().equals("Redisson");
            case TLS_REDISSON -> row.client().equals("Redisson");
            case MOVED -> isOwn || row.mode() == Mode.CLUSTER || row.client().equals("redis-cli -c");
            case SENTINEL -> isOwn || row.mode() == Mode.SENTINEL;
            case RATIS -> row.mode() == Mode.PLAIN || row.mode() == Mode.LEADER;
        };
    }

    boolean isSecure() {
        return this == TLS || this == TLS_REDISSON;
    }

    /** Whether a node that does not lead serves its clients all the same. */
    boolean forwards() {
        return this != MOVED && this != SENTINEL;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
