package dev.huck.service.http.console;

import dev.huck.raft.api.Result;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** A map in a reply. */
record ReplyFields(Map<String, Result> values) {
    static ReplyFields of(Result reply) {
        Map<String, Result> values = new HashMap<>();
        for (var each = elements(reply).iterator(); each.hasNext(); ) {
            values.put(each.next().asString(), each.next());
        }
        return new ReplyFields(values);
    }

    static List<Result> elements(Result reply) {
        return ((Result.Array) reply.orThrow()).elements();
    }

    static List<String> texts(Result reply) {
        return elements(reply).stream().map(Result::asString).toList();
    }

    Result get(String name) {
        return Objects.requireNonNull(values.get(name), name);
    }

    /** Returns an empty text for a missing field. */
    String text(String name) {
        return values.containsKey(name) ? get(name).asString() : "";
    }
}
