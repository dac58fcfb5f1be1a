package dev.huck.example.clone.migrate;

import dev.huck.common.HashSlot;
import dev.huck.common.HostPort;
import dev.huck.example.clone.migrate.RedisClusterView.Master;
import dev.huck.raft.api.CommandTable;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The servers that together have the source's keys: the given server if it has them all, or else the masters of its Redis Cluster.
 *
 * @param servers the servers, in the order of their slots
 * @param view the Redis Cluster as it was found; null for a single Redis
 */
record SourceMasters(List<SourceRedis> servers, @Nullable RedisClusterView view) implements MigrationSource {
    static SourceMasters find(SourceRedis given) {
        if (!given.isClusterNode()) {
            return new SourceMasters(List.of(given), null);
        }
        RedisClusterView view = given.clusterView();
        boolean hasAllKeys =
                view.masters().stream().allMatch(master -> master.id().equals(view.ownMaster()));
        List<SourceRedis> servers = hasAllKeys
                ? List.of(given)
                : view.masters().stream()
                        .map(master -> master.isMyself() ? given : server(given.server(), master))
                        .toList();
        SourceMasters masters = new SourceMasters(servers, view);
        masters.requireUnchanged();
        return masters;
    }

    private static SourceRedis server(ServerEndpoint given, Master master) {
        boolean needsName = given.tls() != null && !master.hostname().isEmpty(); // Certificates rarely name addresses.
        return new SourceRedis(given.at(
                needsName ? new HostPort(master.hostname(), master.address().port()) : master.address()));
    }

    @Override
    public List<SourceRedis> streams() {
        return servers;
    }

    @Override
    public String layout() {
        return view == null || servers.size() == 1
                ? ""
                : UUID.nameUUIDFromBytes(view.slots().toString().getBytes(StandardCharsets.US_ASCII))
                        .toString();
    }

    @Override
    public List<String> identities() {
        return servers.stream().map(SourceRedis::runId).toList();
    }

    @Override
    public List<ServerEndpoint> endpoints() {
        return servers.stream().map(SourceRedis::server).toList();
    }

    @Override
    public List<String> databases() {
        return servers.stream()
                .flatMap(server -> server.databases().stream())
                .distinct()
                .toList();
    }

    @Override
    public CommandSplitter splitter(int master, Supplier<CommandTable> commands, int shards, String advice) {
        return new CommandSplitter(
                commands, shards, servers.size() > 1 ? slot -> requireSlot(master, slot) : null, advice);
    }

    @Override
    public SourceFence fence() {
        return new RedisFence(servers);
    }

    /** Refuses a key that a master has written in a slot of another master, as it does when it receives a slot. */
    private void requireSlot(int master, int slot) {
        if (view != null && !view.masters().get(master).slots().get(slot)) {
            throw movesSlots(servers.get(master) + " has a key of slot " + slot + ", which belonged to another master");
        }
    }

    static MigrationException movesSlots(String evidence) {
        return new MigrationException(
                "the source moves slots (" + evidence + "), so the copy could lack keys: wait until the"
                        + " move is complete, then run follow with --replace, and move no slots until the switch");
    }

    /** Checks with every master that all slots are assigned, and still to the same masters. */
    @Override
    public void requireUnchanged() {
        for (SourceRedis server : view == null ? List.<SourceRedis>of() : servers) {
            RedisClusterView current = server.clusterView();
            if (current.assignedSlots() < HashSlot.COUNT) {
                throw new MigrationException(String.format(
                        Locale.ROOT,
                        "%s is a node of a Redis Cluster that has only %,d of the %,d slots, so the copy could lack keys: see"
                                + " redis-cli --cluster check",
                        server,
                        current.assignedSlots(),
                        HashSlot.COUNT));
            }
            requireSame(server, current);
        }
    }

    /** Like {@link #requireUnchanged}, but tolerates what may pass: a master that does not answer, and unassigned slots. */
    @Override
    public void watch() {
        for (SourceRedis server : view == null ? List.<SourceRedis>of() : servers) {
            RedisClusterView current;
            try {
                current = server.clusterView();
            } catch (MigrationException e) {
                continue; // The master's reader reports the lost connection.
            }
            if (current.assignedSlots() == HashSlot.COUNT) {
                requireSame(server, current);
            }
        }
    }

    private void requireSame(SourceRedis server, RedisClusterView current) {
        if (view == null || current.isMovingSlots() || !current.slots().equals(view.slots())) {
            throw movesSlots("see CLUSTER NODES at " + server);
        }
        for (int i = 0; servers.size() > 1 && i < servers.size(); i++) {
            if (!current.masters().get(i).id().equals(view.masters().get(i).id())) {
                throw new MigrationException(
                        "a replica has taken over from the master " + servers.get(i) + ": run follow again"
                                + " without --replace, with the address of any running node; it resumes from the new master");
            }
        }
    }

    @Override
    public void requireSameFunctions() {
        Set<String> copied = servers.size() == 1 ? Set.of() : servers.get(0).libraries();
        for (SourceRedis server : servers.subList(1, servers.size())) {
            if (!server.libraries().equals(copied)) {
                throw new MigrationException(
                        "the masters " + servers.get(0) + " and " + server + " have different functions,"
                                + " but the cluster has one set of functions: load the same libraries into all masters");
            }
        }
    }

    @Override
    public String toString() {
        return servers.size() == 1 ? servers.get(0).toString() : "the Redis Cluster " + servers;
    }
}
