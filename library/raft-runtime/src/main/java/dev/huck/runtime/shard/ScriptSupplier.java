package dev.huck.runtime.shard;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Sharding;
import dev.huck.raft.api.Sharding.CachedScript;
import dev.huck.runtime.connection.GroupChannel;
import dev.huck.runtime.group.routing.RoutedCommand;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * Sends a shard the scripts that one client's command names, before that command, if the node has them and the shard may not. A retry
 * after {@code NOSCRIPT} would come too late in a transaction or pipeline. Guarded by the router's lock.
 */
final class ScriptSupplier {
    private record Delivery(CachedScript script, int shard) {}

    private final ShardRoutes routes;
    private final Set<Delivery> inFlight = new HashSet<>();

    ScriptSupplier(ShardRoutes routes) {
        this.routes = routes;
    }

    /** Returns the scripts that a command names, and lets the node remember a script that the command contains. */
    List<? extends CachedScript> scriptsOf(Command command) {
        GroupChannel home = routes.context.home();
        return sharding().scriptsOf(command, home.runner().startup().versionInUse());
    }

    void supply(Collection<? extends CachedScript> named, int shard, RoutedCommand request) {
        if (named.isEmpty()) {
            return;
        }
        long since = request.since();
        for (CachedScript script : named) {
            if (script.isDue(shard, since) && inFlight.add(new Delivery(script, shard))) {
                routes.send(
                        routes.route(shard), request.asOwner().part(sharding().cacheWrite(script), reply -> {
                            inFlight.remove(new Delivery(script, shard));
                            if (reply.errorMessage() == null) {
                                script.confirm(shard, since);
                            }
                        }));
            }
        }
    }

    private Sharding sharding() {
        return Objects.requireNonNull(routes.context.home().machine().sharding());
    }
}
