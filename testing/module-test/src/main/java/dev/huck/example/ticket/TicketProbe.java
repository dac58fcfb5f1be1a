package dev.huck.example.ticket;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Result;
import java.nio.file.Path;
import java.time.Duration;

/** Opens a node of the ticket server, requests one ticket through the in-process client, prints it, and stops. */
public final class TicketProbe {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private TicketProbe() {}

    /**
     * Requests a ticket. Exits with code 1 if the node cannot start, and prints the reason on standard error.
     *
     * @param args the node's directory, and optionally the name of the log store
     */
    public static void main(String[] args) throws InterruptedException {
        Options.Builder options = Options.builder().directory(Path.of(args[0])).address("127.0.0.1:0");
        if (args.length > 1) {
            options.backend(args[1]);
        }
        try (Node node = Node.open(options.build(), TicketServer::new);
                Client client = node.client()) {
            System.out.println("ticket " + draw(client));
        } catch (HuckException e) {
            System.err.println(e.getMessage());
            System.exit(1);
        }
    }

    private static long draw(Client client) throws InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            Result answer = client.send("ticket").toCompletableFuture().join();
            // Before its first election the node has no leader and refuses the command, so a retry is safe.
            boolean early =
                    answer instanceof Result.Error error && error.message().startsWith("CLUSTERDOWN");
            if (!early || System.nanoTime() > deadline) {
                return answer.asLong();
            }
            Thread.sleep(20);
        }
    }
}
