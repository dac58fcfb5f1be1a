package dev.huck.system.campaign;

import dev.huck.harness.NodeProcess;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * A reply of {@code RAFT HEALTH}.
 *
 * @param endangered the groups that are unavailable or under-replicated
 * @param notSpread whether the loss of a zone would stop some group
 * @param down the ids of the nodes that are down
 * @param problems the sentences that say what is wrong; null if the server is too old to have them
 */
record ReportedHealth(List<String> endangered, boolean notSpread, List<String> down, List<String> problems) {
    static ReportedHealth of(NodeProcess node) throws IOException {
        return parse(ask(node));
    }

    /** Returns the ids of the nodes whose replicas vote in a group. */
    static List<String> votersOf(String group, NodeProcess node) throws IOException {
        return ((List<?>) field(ask(node), "groups"))
                .stream()
                        .map(each -> (List<?>) each)
                        .filter(each -> group.equals(field(each, "name")))
                        .flatMap(each -> texts(each, "voters").stream())
                        .toList();
    }

    private static List<?> ask(NodeProcess node) throws IOException {
        Object reply = node.ask("RAFT", "HEALTH");
        if (reply instanceof List<?> fields) {
            return fields;
        }
        throw new IOException("RAFT HEALTH at " + node.address() + ": " + reply);
    }

    static ReportedHealth parse(List<?> fields) {
        List<String> endangered = new ArrayList<>(texts(fields, "unavailable"));
        endangered.addAll(texts(fields, "under-replicated"));
        List<String> down = ((List<?>) field(fields, "nodes"))
                .stream()
                        .map(node -> (List<?>) node)
                        .filter(node -> !"yes".equals(field(node, "up")))
                        .map(node -> (String) field(node, "id"))
                        .toList();
        return new ReportedHealth(
                endangered,
                !texts(fields, "not-spread").isEmpty(),
                down,
                fields.contains("problems") ? texts(fields, "problems") : null);
    }

    private static Object field(List<?> fields, String name) {
        return fields.get(fields.indexOf(name) + 1);
    }

    private static List<String> texts(List<?> fields, String name) {
        return ((List<?>) field(fields, name)).stream().map(String::valueOf).toList();
    }

    /** Whether one sentence has all these words. */
    boolean mentions(List<String> words) {
        return problems != null
                && problems.stream().anyMatch(problem -> words.stream().allMatch(problem::contains));
    }

    /** Whether nothing is wrong, except for the spread over zones, which a mix's placement of replicas ignores. */
    boolean isClean() {
        return endangered.isEmpty()
                && down.isEmpty()
                && (problems == null || problems.stream().allMatch(problem -> notSpread && problem.contains("zone")));
    }
}
