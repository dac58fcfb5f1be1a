package dev.huck.log.tool;

import dev.huck.raft.api.Command;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Finds a logged command by the name that its client has typed, although Huck logs some commands under other names. */
final class TypedCommandNames {

    /** The first words of a logged command, by the typed name. */
    private static final Map<String, String> LOGGED = Map.ofEntries(
            Map.entry("raft group create", "raft directory create"),
            Map.entry("raft group drop", "raft directory drop"),
            Map.entry("raft group place", "raft directory place"),
            Map.entry("raft group restore", "raft directory restore"),
            Map.entry("raft group drain", "raft directory drain"),
            Map.entry("create-namespace", "raft directory create"),
            Map.entry("drop-namespace", "raft directory drop"),
            Map.entry("acl setuser", "raft users set"),
            Map.entry("acl deluser", "raft users delete"),
            Map.entry("acl load", "raft users load"),
            Map.entry("config set", "config-set"));

    private final List<String> typed;
    private final List<String> logged;

    /** @param name one or more words, in any case */
    TypedCommandNames(String name) {
        typed = List.of(name.strip().toLowerCase(Locale.ROOT).split("\\s+", -1));
        String other = LOGGED.get(String.join(" ", typed));
        logged = other == null ? typed : List.of(other.split(" ", -1));
    }

    /** Whether a command has the name, at its start or, as in a transaction, later. */
    boolean matches(Command command) {
        for (int at = 0; at <= command.count(); at++) {
            if (hasWords(command, at, typed)) {
                return true;
            }
        }
        return hasWords(command, 0, logged);
    }

    private static boolean hasWords(Command command, int from, List<String> words) {
        for (int i = 0; i < words.size(); i++) {
            int at = from + i;
            if (at > command.count()
                    || !words.get(i)
                            .equalsIgnoreCase(
                                    at == 0
                                            ? command.name()
                                            : new String(command.bytes(at - 1), StandardCharsets.UTF_8))) {
                return false;
            }
        }
        return true;
    }
}
