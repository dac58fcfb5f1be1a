package dev.huck.coordination.watch;

import dev.huck.raft.api.Result;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The fields of a command's map reply. A field whose value is null counts as absent.
 *
 * @param values the values of the fields, by field name
 * @param source the reply
 */
public record ReplyFields(Map<String, Result> values, Result source) {

    public static ReplyFields of(Result map) {
        Map<String, Result> values = new HashMap<>();
        List<Result> all = ((Result.Array) map.orThrow()).elements();
        for (int i = 0; i + 1 < all.size(); i += 2) {
            if (!(all.get(i + 1) instanceof Result.Nil)) {
                values.put(all.get(i).asString(), all.get(i + 1));
            }
        }
        return new ReplyFields(values, map);
    }

    public boolean has(String name) {
        return values.containsKey(name);
    }

    private Result require(String name) {
        Result value = values.get(name);
        if (value == null) {
            throw new IllegalStateException("no " + name + " in " + values.keySet());
        }
        return value;
    }

    public long number(String name) {
        return require(name).asLong();
    }

    public String text(String name) {
        return require(name).asString();
    }

    public byte @Nullable [] bytes(String name) {
        return values.get(name) instanceof Result.Bulk bulk ? bulk.bytes() : null;
    }

    @Nullable
    public ReplyFields map(String name) {
        return has(name) ? of(require(name)) : null;
    }

    /** Returns a field that is an array of strings; empty if the field is absent. */
    public List<String> texts(String name) {
        return values.get(name) instanceof Result.Array array
                ? array.elements().stream().map(Result::asString).toList()
                : List.of();
    }

    /** Returns a field that is an array of maps; empty if the field is absent. */
    public List<ReplyFields> maps(String name) {
        List<ReplyFields> maps = new ArrayList<>();
        if (has(name)) {
            ((Result.Array) require(name)).elements().forEach(each -> maps.add(of(each)));
        }
        return maps;
    }
}
