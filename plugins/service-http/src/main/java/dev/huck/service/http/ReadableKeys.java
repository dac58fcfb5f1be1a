package dev.huck.service.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.Result;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * The key patterns of a request's user, which tell a {@link DataBrowser} where to look. They grant nothing: the data must
 * still be read with {@link Request#client}.
 */
public final class ReadableKeys {
    /** The fields of each of the user's selectors, as {@code ACL GETUSER} names them. */
    private final List<Map<String, Result>> selectors;

    private ReadableKeys(List<Map<String, Result>> selectors) {
        this.selectors = selectors;
    }

    /**
     * Looks up the rules of a request's user, who needs no right to read them.
     *
     * @param request the user's request
     * @return the user's patterns
     */
    public static CompletionStage<ReadableKeys> of(Request request) {
        Client trusted = request.node().client();
        return trusted.send("acl", "getuser", request.user().orElse("default"))
                .whenComplete((reply, error) -> trusted.close())
                .thenApply(reply -> {
                    Map<String, Result> user = fields(reply.orThrow());
                    List<Map<String, Result>> selectors = new ArrayList<>(List.of(user));
                    if (user.get("selectors") instanceof Result.Array more) {
                        more.elements().forEach(selector -> selectors.add(fields(selector)));
                    }
                    return new ReadableKeys(selectors);
                });
    }

    private static Map<String, Result> fields(Result map) {
        List<Result> elements = map instanceof Result.Array array ? array.elements() : List.of();
        Map<String, Result> fields = new HashMap<>();
        for (int i = 0; i + 1 < elements.size(); i += 2) {
            fields.put(elements.get(i).asString(), elements.get(i + 1));
        }
        return fields;
    }

    /**
     * Returns the patterns of the keys that the user may read in any group.
     *
     * @return Redis's glob patterns
     */
    public List<byte[]> patterns() {
        return patterns(selectors);
    }

    /**
     * Returns the patterns of the keys that the user may read in one group.
     *
     * @param group the group's name
     * @return Redis's glob patterns; none if the user may read nothing there
     */
    public List<byte[]> patterns(String group) {
        return patterns(
                selectors.stream().filter(each -> appliesIn(each, group)).toList());
    }

    private static List<byte[]> patterns(List<Map<String, Result>> selectors) {
        return selectors.stream()
                .flatMap(selector -> Arrays.stream(text(selector, "keys").split(" ", -1)))
                .filter(rule -> rule.startsWith("~") || rule.startsWith("%R~"))
                .map(rule -> rule.substring(rule.indexOf('~') + 1).getBytes(ISO_8859_1))
                .toList();
    }

    private static boolean appliesIn(Map<String, Result> selector, String group) {
        String names = selector.containsKey("groups") ? text(selector, "groups") : "*";
        return Arrays.stream(names.split(",", -1))
                .anyMatch(name -> name.endsWith("*")
                        ? group.startsWith(name.substring(0, name.length() - 1))
                        : group.equals(name));
    }

    private static String text(Map<String, Result> selector, String field) {
        return selector.get(field) instanceof Result.Bulk bulk ? new String(bulk.bytes(), ISO_8859_1) : "";
    }
}
