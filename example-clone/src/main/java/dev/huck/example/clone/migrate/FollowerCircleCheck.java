package dev.huck.example.clone.migrate;

import dev.huck.common.HostPort;
import dev.huck.raft.api.Result;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a source that follows the cluster, directly or through others. The check asks one source after another what it follows,
 * with the login of the first. Where it gets no answer, it relies on the last {@link SourceRecord}.
 */
final class FollowerCircleCheck {
    private final Set<String> asked = new HashSet<>();

    private FollowerCircleCheck() {}

    /** Returns the cluster ids, replication IDs and masters' addresses of all that the source follows, unless the cluster is among them. */
    static List<String> run(MigrationSource source, List<String> identities, List<MigrationTargetClient> groups)
            throws InterruptedException {
        Set<String> upstream = new FollowerCircleCheck().chain(source.endpoints(), identities);
        if (upstream == null) {
            throw new MigrationException(source + " does not say whether it follows this cluster: try again");
        }
        identities.forEach(upstream::remove);
        if (!upstream.isEmpty() && namesOf(groups).stream().anyMatch(upstream::contains)) {
            throw new MigrationException(
                    MigrationException.USAGE,
                    source + " follows this cluster, directly or through others, so their writes would go round in a"
                            + " circle. Nothing was changed. If you have mixed up the addresses, swap them. To turn the"
                            + " direction, first end that link: with follow --switch, with promote, or with REPLICAOF NO ONE");
        }
        return List.copyOf(upstream);
    }

    /** Returns the addresses and ids by which followers know the cluster, as far as the user may read them. */
    private static Set<String> namesOf(List<MigrationTargetClient> groups) throws InterruptedException {
        Set<String> names = new HashSet<>();
        names.add(groups.get(0).info("raft").getOrDefault(HuckSource.CLUSTER_ID, ""));
        groups.get(0).knownNodes().forEach(node -> names.add(node.toString()));
        try {
            for (MigrationTargetClient group : groups) {
                names.addAll(HuckStreamStatus.of(group).ids());
            }
        } catch (MigrationException e) {
            // The user lacks +replication, or the nodes run a release that can't be followed.
        }
        return names;
    }

    /**
     * Returns the ids of a source and of all that it follows; null if none of its servers answers.
     *
     * @param identities the expected ids, because another cluster may have the address by now; empty if unknown
     */
    private @Nullable Set<String> chain(List<ServerEndpoint> servers, List<String> identities) {
        for (ServerEndpoint server : servers) {
            if (!asked.add(server.toString())) {
                continue;
            }
            try (RespConnection connection = new RespConnection(server)) {
                Result reply = connection.call("INFO");
                Map<String, String> info = reply.isError() ? Map.of() : SourceRedis.fields(reply);
                String clusterId = info.get(HuckSource.CLUSTER_ID);
                if (clusterId != null && (identities.isEmpty() || identities.contains(clusterId))) {
                    Set<String> names = upstreamOfHuck(server, info, connection);
                    names.add(clusterId);
                    return names;
                } else if (clusterId == null && info.containsKey("role") && !info.containsKey("java_version")) {
                    return upstreamOfRedis(server, info);
                }
            } catch (IOException | MigrationException e) {
                // Another server may answer.
            }
        }
        return null;
    }

    private Set<String> upstreamOfHuck(ServerEndpoint server, Map<String, String> info, RespConnection connection)
            throws IOException {
        SourceRecord recorded = SourceRecord.of(info.getOrDefault("standby_source", ""));
        Set<String> names = new TreeSet<>(recorded.identities());
        if (!names.isEmpty()) {
            Set<String> current = chain(endpoints(server, recorded.addresses()), recorded.identities());
            names.addAll(current == null ? recorded.upstream() : current);
        } else if (connection.call("IMPORT", "STATUS") instanceof Result.Array status) {
            // Earlier releases record only the replication IDs.
            MigrationPosition position = RedisImportStatus.of(status).position();
            if (position != null) {
                position.sources().forEach(each -> names.add(each.replicationId()));
            }
        }
        return names;
    }

    /** A replica reports the replication ID of the first server of its chain. */
    private Set<String> upstreamOfRedis(ServerEndpoint server, Map<String, String> info) {
        Set<String> names = new TreeSet<>();
        if ("slave".equals(info.get("role"))
                && info.getOrDefault("master_port", "").matches("\\d{1,5}")) {
            names.add(info.getOrDefault("master_replid", "unknown"));
            HostPort master = new HostPort(
                    info.getOrDefault("master_host", ""), Integer.parseInt(info.getOrDefault("master_port", "")));
            names.add(server.at(master).toString()); // The master may refuse this login.
            Set<String> further = chain(List.of(server.at(master)), List.of());
            names.addAll(further == null ? Set.of() : further);
        }
        return names;
    }

    private static List<ServerEndpoint> endpoints(ServerEndpoint login, List<String> addresses) {
        return addresses.stream()
                .flatMap(address -> HostPort.parse(address).filter(HostPort::isComplete).stream())
                .map(login::at)
                .toList();
    }
}
