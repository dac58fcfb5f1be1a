package dev.huck.bench.etcd;

import dev.huck.bench.load.Load;
import dev.huck.bench.load.protocol.Mix;
import java.util.List;

/**
 * A load from etcd's performance documentation, with keys of 8 bytes and values of 256 bytes.
 *
 * @param clients the number of clients, each of which waits for its reply before it writes again
 * @param toAll whether the clients are spread over all members instead of using only the leader
 */
record Shape(int clients, boolean toAll) {
    static final List<Shape> ALL =
            List.of(new Shape(1, false), new Shape(100, false), new Shape(1_000, false), new Shape(1_000, true));

    private static final int CONNECTIONS = 100;
    private static final int VALUE = 256;
    private static final long KEYS = 100_000;

    /**
     * Creates the load with up to 100 connections, as in etcd's benchmark; HTTP/1.1 needs one connection per client.
     */
    Load load(List<String> targets, Mix command, double warmup, double seconds) {
        int connections = command == Mix.HTTP_PUT ? clients : Math.min(clients, CONNECTIONS);
        return new Load(
                targets, connections, clients / connections, command, VALUE, KEYS, false, warmup, seconds, 0, null);
    }

    @Override
    public String toString() {
        return clients + (clients == 1 ? " client, " : " clients, ") + (toAll ? "all members" : "leader");
    }
}
