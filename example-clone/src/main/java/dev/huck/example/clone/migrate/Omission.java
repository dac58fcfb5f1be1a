package dev.huck.example.clone.migrate;

import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Something of the source that a program would leave behind. The program stops, unless the operator names it in {@code --without}. */
enum Omission {
    /** The groups that were created in a Huck cluster. */
    GROUPS,
    USERS,
    SETTINGS,
    /** What a module of Redis stores outside of keys. */
    MODULES,
    /** The other append-only files that belong to the given one. */
    MANIFEST;

    /** Returns the word for {@code --without}. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns the error for this omission alone. */
    MigrationException refusal(String description) {
        return refusal(Map.of(this, description));
    }

    /** Throws unless nothing was found. */
    static void requireNone(Map<Omission, String> found) {
        if (!found.isEmpty()) {
            throw refusal(new EnumMap<>(found));
        }
    }

    private static MigrationException refusal(Map<Omission, String> found) {
        return new MigrationException(
                MigrationException.INCOMPLETE,
                found.values().stream().collect(Collectors.joining(".\n", "", ".\nTo go on anyway, add --without "))
                        + found.keySet().stream().map(Omission::toString).collect(Collectors.joining(",")));
    }

    /** Returns one line, which {@link #decode} parses. */
    static String encode(Map<Omission, String> found) {
        return found.entrySet().stream()
                .map(each -> each.getKey() + ": " + each.getValue().replaceAll("[;\\p{Cc}]", "?"))
                .collect(Collectors.joining("; "));
    }

    static Map<Omission, String> decode(String line) {
        Map<Omission, String> found = new EnumMap<>(Omission.class);
        for (String part : line.split("; ", -1)) {
            Stream.of(values())
                    .filter(kind -> part.startsWith(kind + ": "))
                    .forEach(kind -> found.put(kind, part.substring(part.indexOf(' ') + 1)));
        }
        return found;
    }
}
