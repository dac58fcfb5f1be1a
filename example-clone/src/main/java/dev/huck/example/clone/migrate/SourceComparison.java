package dev.huck.example.clone.migrate;

import dev.huck.common.Texts;
import java.util.Arrays;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Finds what a source has besides the keys and functions of its streams, and the cluster lacks. It has connections of its own, so one
 * thread at a time may use it while others copy.
 */
final class SourceComparison {
    /** The settings of Redis without which an application would silently behave differently. */
    private static final List<String> REDIS_SETTINGS = List.of("maxmemory-policy", ClusterContents.EVENTS);

    /** The descriptions must fit into the cluster's {@link SourceRecord}. */
    private static final int MAX_LIST_LENGTH = 600;

    private final Set<Omission> without;
    private final boolean isHuck;
    private final ClusterContents source;
    private final ClusterContents target;

    /** Returns the description of a difference; empty if there is none. */
    private interface Check {
        String run() throws InterruptedException;
    }

    /** @param without what the operator leaves behind knowingly, which is not compared */
    SourceComparison(MigrationSource source, MigrationTargetClient target, Set<Omission> without) {
        this.without = without;
        isHuck = source instanceof HuckSource;
        this.source = new ClusterContents(new MigrationTargetClient(source.endpoints(), line -> {}));
        this.target = new ClusterContents(new MigrationTargetClient(target.knownNodes(), line -> {}));
    }

    Set<Omission> without() {
        return without;
    }

    /**
     * Describes each difference. What a user may not read counts as a difference.
     *
     * @throws MigrationException if a server can't be reached
     */
    Map<Omission, String> find() throws InterruptedException {
        Map<Omission, String> found = new EnumMap<>(Omission.class);
        check(Omission.GROUPS, this::groups, found);
        check(Omission.USERS, this::users, found);
        check(Omission.SETTINGS, this::settings, found);
        return found;
    }

    private void check(Omission kind, Check check, Map<Omission, String> found) throws InterruptedException {
        try {
            String difference = without.contains(kind) ? "" : check.run();
            if (!difference.isEmpty()) {
                found.put(kind, difference);
            }
        } catch (ClusterContents.UnreadableException e) {
            found.put(kind, "the " + kind + " are not copied, and can't be compared: " + e.getMessage());
        }
    }

    private String groups() throws InterruptedException {
        List<String> groups = isHuck ? source.createdGroups() : List.of();
        return groups.isEmpty()
                ? ""
                : "these groups of the source are neither copied nor fenced: " + list(groups)
                        + ". Drop them, or save them with export";
    }

    private String users() throws InterruptedException {
        Map<String, String> ofSource = source.users();
        Map<String, String> ofTarget = target.users();
        Set<String> names = new TreeSet<>(ofSource.keySet());
        if (isHuck) {
            names.addAll(ofTarget.keySet()); // A user that was deleted at the source must not return.
        }
        names.removeIf(name -> source.isOwnUser(name)
                || target.isOwnUser(name)
                || !differs(ofSource.getOrDefault(name, ""), ofTarget.getOrDefault(name, "")));
        return names.isEmpty()
                ? ""
                : "users are not copied, and these differ between the source and the cluster: " + list(names)
                        + ". Compare ACL LIST at both, and send the cluster ACL SETUSER or ACL DELUSER";
    }

    /** Redis words its rules differently, so its user only has to exist, and to have a password if it has one in Redis. */
    private boolean differs(String ofSource, String ofTarget) {
        if (isHuck) {
            return !ofSource.equals(ofTarget);
        }
        return (has(ofSource, "on") && !has(ofTarget, "on")) || (isOpen(ofTarget) && !isOpen(ofSource));
    }

    private static boolean isOpen(String rules) {
        return has(rules, "on") && has(rules, "nopass");
    }

    private static boolean has(String rules, String rule) {
        return List.of(rules.split(" ")).contains(rule);
    }

    private String settings() throws InterruptedException {
        List<String> names = isHuck ? ClusterContents.SETTINGS : REDIS_SETTINGS;
        Map<String, String> differing = new TreeMap<>(source.settings(names));
        differing.remove(ClusterContents.MAX_MEMORY); // The cluster must not evict keys before the switch.
        target.settings(names).forEach((name, value) -> {
            differing.computeIfPresent(name, (same, ofSource) -> isSame(name, ofSource, value) ? null : ofSource);
        });
        return differing.isEmpty()
                ? ""
                : "settings are not copied, and the cluster differs from the source. Send the cluster "
                        + ClusterContents.configSet(differing);
    }

    /** The versions of Redis list the classes of events in different orders. */
    private static boolean isSame(String name, String one, String other) {
        return name.equals(ClusterContents.EVENTS)
                ? Arrays.equals(
                        one.chars().sorted().toArray(), other.chars().sorted().toArray())
                : one.equals(other);
    }

    private static String list(Collection<String> names) {
        return Texts.shortened(String.join(", ", names), MAX_LIST_LENGTH);
    }
}
