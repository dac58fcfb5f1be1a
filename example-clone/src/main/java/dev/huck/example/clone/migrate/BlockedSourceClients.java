package dev.huck.example.clone.migrate;

import dev.huck.raft.api.Result;
import java.io.IOException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Releases the clients that wait at a source whose fence does not, and who would otherwise wait there for good. */
final class BlockedSourceClients {
    private static final Pattern BLOCKED = Pattern.compile("(?m)^id=(\\d+) .* flags=\\w*b");

    private BlockedSourceClients() {}

    /** Returns false if a server could not be reached, or has refused. */
    static boolean release(List<ServerEndpoint> servers) {
        boolean isComplete = true;
        for (ServerEndpoint server : servers) {
            try (RespConnection connection = new RespConnection(server)) {
                isComplete &= release(connection);
            } catch (IOException | MigrationException e) {
                isComplete = false;
            }
        }
        return isComplete;
    }

    private static boolean release(RespConnection server) throws IOException {
        if (!(server.call("CLIENT", "LIST") instanceof Result.Bulk clients)) {
            return false;
        }
        for (Matcher blocked = BLOCKED.matcher(clients.asString()); blocked.find(); ) {
            if (server.call("CLIENT", "UNBLOCK", blocked.group(1), "ERROR").isError()) {
                return false;
            }
        }
        return true;
    }
}
