package dev.huck.runtime.group.routing;

import dev.huck.common.PermissionHolder;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.spi.ByteConnection;
import dev.huck.raft.api.spi.ByteHandler;
import dev.huck.raft.api.spi.ClientConnection;
import dev.huck.runtime.connection.GroupChannel;
import dev.huck.runtime.connection.GroupResolver;
import dev.huck.runtime.connection.LocalClient;
import dev.huck.runtime.group.connection.ClientDescription;
import dev.huck.runtime.group.directory.RedisClusterNode;
import dev.huck.runtime.machine.RecordingApplier;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What the routes of one client share.
 *
 * @param home the channel of the default group
 */
public record RouteContext(ClientOutput output, GroupLocator locator, ClientDescription client, GroupChannel home) {
    public long now() {
        return home.context().clock().getAsLong();
    }

    /** @param shard the number of the shard to which the client is described; -1 for a group that the client has selected */
    ClientDescription clientOfShard(int shard) {
        RedisClusterNode node = shard < 0 ? null : home.clusterNode();
        return node != null && node.shard() == shard ? client.atShardPort() : client;
    }

    public GroupResolver resolver() {
        return new GroupResolver(home.context(), home.runner());
    }

    /**
     * Returns the function that hands the connection over to another protocol. The new handler runs on this node, with a client
     * of the group, so it works wherever the group's replicas are.
     */
    Consumer<ClientConnection> takeover(String group, @Nullable Machine prototype, RoutedCommand request) {
        RecordingApplier routing =
                new RecordingApplier(home.using(request.settings()).caller().in(group));
        Command command = Objects.requireNonNull(request.command());
        if (prototype != null) {
            prototype.command(routing, command);
        }
        Function<ByteConnection, ByteHandler> opener = routing.opener();
        Supplier<Client> clients = home.caller().clientsOfCurrentUser();
        Supplier<Client> client = () -> PermissionHolder.holding(command, LocalClient.select(clients.get(), group));
        return connection -> {
            connection.flush();
            if (opener == null || !connection.takeOver(opener, client)) {
                connection.replies().error("ERR this node can't hand the connection over to the command");
                connection.flush();
                connection.close();
            }
        };
    }
}
