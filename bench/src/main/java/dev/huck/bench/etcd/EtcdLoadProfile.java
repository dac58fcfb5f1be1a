package dev.huck.bench.etcd;

import dev.huck.bench.load.LoadSpec;
import dev.huck.bench.load.protocol.LoadOperationMix;
import java.util.List;

/**
 * A load from etcd's performance documentation, with keys of 8 bytes and values of 256 bytes.
 *
 * @param clients the number of clients, each of which waits for its reply before it writes again
 * @param toAll whether the clients are spread over all members instead of using only the leader
 */
record EtcdLoadProfile(int clients, boolean toAll) {
    static final List<EtcdLoadProfile> ALL = List.of(
            new EtcdLoadProfile(1, false),
            new EtcdLoadProfile(100, false),
            new EtcdLoadProfile(1_000, false),
            new EtcdLoadProfile(1_000, true));

    private static final int MAX_CONNECTIONS = 100;
    private static final int VALUE_BYTES = 256;
    private static final long KEYS = 100_000;

    /**
     * Creates the load with up to 100 connections, as in etcd's benchmark; HTTP/1.1 needs one connection per client.
     */
    LoadSpec load(List<String> targets, LoadOperationMix command, double warmup, double seconds) {
        int connections = command == LoadOperationMix.HTTP_PUT ? clients : Math.min(clients, MAX_CONNECTIONS);
        return new LoadSpec(
                targets,
                connections,
                clients / connections,
                command,
                VALUE_BYTES,
                KEYS,
                false,
                warmup,
                seconds,
                0,
                null);
    }

    @Override
    public String toString() {
        return clients + (clients == 1 ? " client, " : " clients, ") + (toAll ? "all members" : "leader");
    }
}
