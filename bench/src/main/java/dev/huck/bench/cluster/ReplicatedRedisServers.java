package dev.huck.bench.cluster;

import dev.huck.bench.compare.AlternatingRunner;
import dev.huck.bench.compare.PausableServers;
import dev.huck.bench.load.OneShotClient;
import dev.huck.bench.load.ResourceMonitor;
import dev.huck.harness.Await;
import dev.huck.harness.ChildProcesses;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A redis-server with two replicas, all with {@code appendfsync always}. */
public final class ReplicatedRedisServers implements ServerUnderTest, PausableServers {
    private static final int REPLICAS = 2;

    private final List<RedisBaselineServer> servers = new ArrayList<>();

    /** Starts the servers, and waits until both replicas sync the master's writes. */
    public ReplicatedRedisServers(ChildProcesses children, Path folder) throws IOException {
        try {
            for (int i = 0; i <= REPLICAS; i++) {
                servers.add(new RedisBaselineServer(children, folder.resolve("" + i), "always"));
                OneShotClient.call(
                        servers.get(i).address(),
                        "CONFIG",
                        "SET",
                        "repl-timeout",
                        "" + AlternatingRunner.MAX_PAUSE_SECONDS);
            }
            OneShotClient.call(address(), "CONFIG", "SET", "repl-diskless-sync-delay", "0");
            String[] master = address().split(":", -1);
            for (RedisBaselineServer replica : servers.subList(1, servers.size())) {
                OneShotClient.call(replica.address(), "REPLICAOF", master[0], master[1]);
            }
            Await.retrying("replicas that sync", () -> areReplicasSynced() ? this : null);
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    private boolean areReplicasSynced() throws IOException {
        OneShotClient.call(address(), "SET", "replicated", "yes");
        return OneShotClient.call(address(), "WAITAOF", "1", "" + REPLICAS, "1000")
                .contains(":" + REPLICAS);
    }

    @Override
    public String address() {
        return servers.get(0).address();
    }

    @Override
    public ResourceMonitor resourceMonitor() throws IOException {
        return new ResourceMonitor(
                servers.stream().map(RedisBaselineServer::pid).toList(), List.of());
    }

    @Override
    public void pause() throws IOException {
        for (RedisBaselineServer server : servers) {
            server.pause();
        }
    }

    @Override
    public void resume() throws IOException {
        for (RedisBaselineServer server : servers) {
            server.resume();
        }
    }

    @Override
    public void close() {
        servers.forEach(RedisBaselineServer::close);
    }
}
