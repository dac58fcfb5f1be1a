package dev.huck.json;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The arguments of a {@link StateCommand} that names a part of the state.
 *
 * @param key null unless rows are searched
 * @param isPrefix whether a text at the key's end may continue
 * @param cursor empty for the first page
 * @param id null unless one row is opened
 * @param offset the number of bytes of an opened row to skip
 */
record StateQuery(
        String part,
        @Nullable String key,
        boolean isPrefix,
        String cursor,
        int count,
        @Nullable String id,
        long offset) {
    private static final int DEFAULT_COUNT = 50;
    private static final int MAX_COUNT = 1_000;

    /** Throws a {@link CommandException} if the arguments are invalid. */
    static StateQuery of(Command command) {
        Map<String, Integer> places = new HashMap<>();
        for (int i = 1; i < command.count(); i += 2) {
            if (i + 1 == command.count() || places.put(command.string(i).toLowerCase(Locale.ROOT), i + 1) != null) {
                throw CommandException.syntax();
            }
        }
        boolean isPrefix = places.containsKey("prefix");
        String search = isPrefix ? "prefix" : "key";
        Set<String> allowed = places.containsKey("open") ? Set.of("open", "offset") : Set.of(search, "after", "count");
        if (!allowed.containsAll(places.keySet())) {
            throw CommandException.syntax();
        }
        long count = places.containsKey("count") ? command.integer(places.get("count")) : DEFAULT_COUNT;
        long offset = places.containsKey("offset") ? command.integer(places.get("offset")) : 0;
        if (count < 1 || count > MAX_COUNT) {
            throw new CommandException("ERR the count of rows must be from 1 to " + MAX_COUNT);
        } else if (offset < 0) {
            throw new CommandException("ERR an offset can't be negative");
        }
        return new StateQuery(
                command.string(0),
                places.containsKey(search) ? command.string(places.get(search)) : null,
                isPrefix,
                places.containsKey("after") ? command.string(places.get("after")) : "",
                (int) count,
                places.containsKey("open") ? command.string(places.get("open")) : null,
                offset);
    }
}
