package dev.huck.example.clone.migrate;

import dev.huck.example.clone.store.ReplicatedSettings;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Reads what a cluster or a Redis has besides its keys and functions. */
final class ClusterContents {
    static final String MAX_MEMORY = ReplicatedSettings.MAX_MEMORY;
    static final String EVENTS = ReplicatedSettings.EVENTS;

    /** The settings that are part of a Huck cluster's data. */
    static final List<String> SETTINGS = ReplicatedSettings.DEFAULT.all().keySet().stream()
            .filter(name -> !name.equals(ReplicatedSettings.HEAP_SIZE))
            .sorted()
            .toList();

    private static final String DEFAULT_USER = "default";

    private final MigrationTargetClient server;

    /** The server has refused a command, and would do so again. */
    static final class UnreadableException extends MigrationException {
        private static final long serialVersionUID = 1;

        UnreadableException(String message) {
            super(message);
        }
    }

    ClusterContents(MigrationTargetClient server) {
        this.server = server;
    }

    /** Returns the groups of a Huck cluster that are neither its default group nor shards. */
    List<String> createdGroups() throws InterruptedException {
        List<String> names = new ArrayList<>(texts(server.ask("RAFT", "GROUP", "NAMES"), "+raft|group|names"));
        names.remove(Groups.DEFAULT);
        if (!names.isEmpty()) {
            server.withShards().forEach(group -> names.remove(group.group()));
        }
        return names;
    }

    /** Returns the rules of each user, as {@code ACL LIST} has them. */
    Map<String, String> users() throws InterruptedException {
        Result reply = server.ask("ACL", "LIST");
        if (reply instanceof Result.Error error && error.message().startsWith("ERR unknown command")) {
            // Redis before 6.0 has only the password of requirepass.
            return Map.of(DEFAULT_USER, login().password() == null ? "on nopass" : "on");
        }
        Map<String, String> users = new TreeMap<>();
        for (String line : texts(reply, "+acl|list")) {
            String[] parts = line.split(" ", 3);
            users.put(parts[1], parts[2]);
        }
        return users;
    }

    /** Whether a user is the one that was made for this program. */
    boolean isOwnUser(String name) {
        return name.equals(login().user()) && !name.equals(DEFAULT_USER);
    }

    private ServerEndpoint login() {
        return server.knownNodes().get(0);
    }

    /** Asks for one setting at a time, as Redis before 7.0 requires. */
    Map<String, String> settings(List<String> names) throws InterruptedException {
        Map<String, String> settings = new TreeMap<>();
        for (String name : names) {
            List<String> pair = texts(server.ask("CONFIG", "GET", name), "+config|get");
            if (pair.size() == 2) {
                settings.put(name, pair.get(1));
            }
        }
        return settings;
    }

    /** Returns the command, for {@code redis-cli}, that gives a cluster the settings. */
    static String configSet(Map<String, String> settings) {
        return settings.entrySet().stream()
                .map(each -> each.getKey() + " \"" + each.getValue() + '"')
                .collect(Collectors.joining(" ", "CONFIG SET ", ""));
    }

    private List<String> texts(Result reply, String right) {
        if (reply instanceof Result.Array array) {
            return array.elements().stream().map(Result::asString).toList();
        }
        String error = reply instanceof Result.Error refusal ? refusal.message() : reply.toString();
        throw new UnreadableException(
                error.startsWith("NOPERM")
                        ? "the user at " + login() + " needs " + right
                        : login() + " answers: " + error.strip());
    }
}
