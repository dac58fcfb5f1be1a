package dev.huck.guide;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Result;
import dev.huck.server.HuckServer;
import java.util.function.Function;

/** A server that keeps the stock of each warehouse in a group of its own. */
final class Warehouses {
    private Warehouses() {}

    static void serve(String[] arguments) {
        HuckServer.of("shop", Outbox::machine).kind("stock", Stock::machine).run(arguments);
    }

    static void serveTenants(String[] arguments, Function<String, Outbox.MailServer> mailOfTenant) {
        HuckServer.of("mail", Stock::machine)
                .kind("outbox", Outbox::machine)
                .whileLeader("outbox", group -> Outbox.sender(mailOfTenant.apply(group)))
                .run(arguments);
    }

    static Result open(Node node) {
        Groups groups = node.groups();
        groups.create("berlin", "stock", 3).toCompletableFuture().join();
        try (Client berlin = groups.client("berlin")) {
            return berlin.send("add", "chair", 2).toCompletableFuture().join();
        }
    }
}
