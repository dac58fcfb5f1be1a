package dev.huck.service.http.console;

import dev.huck.service.http.DataTable;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/** Puts a part of a service's state into words, from the summary that {@code HUCK.STATE} gives. */
record StatePart(ReplyFields summary) {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss 'UTC'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    /** @param title empty if the part has a name of its own */
    private record Words(String title, String unit, String content) {}

    String name() {
        return summary.text("name");
    }

    private Words words() {
        return switch (summary.text("kind")) {
            case "table" -> new Words("", "row", "A table with the key " + summary.text("key") + ".");
            case "index" ->
                new Words(
                        "",
                        "row",
                        "An index of " + summary.text("table") + " by " + summary.text("key") + "."
                                + (summary.text("complete").equals("yes") ? "" : " It still lacks rows."));
            case "fields" -> new Words("Fields", "field", "The service's plain fields.");
            case "timers" -> new Words("Timers", "timer", "Pending calls, beginning with the next.");
            case "failures" ->
                new Words("Failed calls", "call", "The last writes with an undeclared exception, and failed timers.");
            case "events" -> new Words("Events", "event", "The feed, beginning with the newest event.");
            case "consumers" ->
                new Words("Consumers", "consumer", "How far each named consumer of the feed is behind.");
            default -> new Words("", "row", "");
        };
    }

    private boolean hasKeys() {
        return !summary.text("key").isEmpty();
    }

    String title() {
        return words().title().isEmpty() ? name() : words().title();
    }

    String size() {
        long size = summary.get("size").asLong();
        return String.format(Locale.ROOT, "%,d %s%s", size, words().unit(), size == 1 ? "" : "s");
    }

    String content() {
        return words().content();
    }

    String note() {
        return size() + " in all. " + content();
    }

    String filterLabel() {
        String key = summary.text("key");
        return !hasKeys()
                ? ""
                : key.equals("String") || key.contains(",") ? "Key begins with (" + key + ")" : "Key (" + key + ")";
    }

    /** The columns of a table keep the names that they have in the program. */
    String heading(String column) {
        return hasKeys()
                ? column
                : switch (column) {
                    case "lag-bytes" -> "Behind by";
                    case "trimmed" -> "Has missed events";
                    case "index" -> "Log index";
                    default -> Character.toUpperCase(column.charAt(0)) + column.substring(1);
                };
    }

    String cell(String column, String text) {
        if (hasKeys() || text.isEmpty()) {
            return text;
        }
        return switch (column) {
            // A distance from now would depend on this node's clock, which may be wrong.
            case "due", "time" -> TIME.format(Instant.parse(text));
            case "every" -> period(Duration.parse(text));
            case "lag-bytes" ->
                text.equals("0") ? "nothing" : String.format(Locale.ROOT, "%,d bytes", Long.parseLong(text));
            case "trimmed" -> text.equals("true") ? "yes" : "no";
            default -> text;
        };
    }

    private static String period(Duration period) {
        return period.toSeconds() < 10 && period.toMillisPart() != 0
                ? period.toMillis() + " ms"
                : DataTable.duration(period.toMillis());
    }
}
