package dev.huck.example.clone;

import dev.huck.raft.api.Command;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** What may differ between the replies of the clone and of a real Redis to a random command. */
final class ReplyComparison {
    /** The commands whose replies are normalized before they are compared. */
    private static final Set<String> LOOSELY_COMPARED = Set.of(
            "expiretime",
            "hexpiretime",
            "hgetall",
            "hkeys",
            "hpexpiretime",
            "hpttl",
            "hrandfield",
            "hscan",
            "httl",
            "hvals",
            "keys",
            "pexpiretime",
            "pttl",
            "randomkey",
            "scan",
            "sdiff",
            "sinter",
            "smembers",
            "spop",
            "srandmember",
            "sscan",
            "sunion",
            "ttl",
            "xinfo",
            "xpending",
            "zrandmember",
            "zscan");

    private ReplyComparison() {}

    static boolean isLooselyCompared(Command command) {
        return LOOSELY_COMPARED.contains(command.name())
                || (command.name().equals("xreadgroup") && words(command).contains("CLAIM"));
    }

    static boolean isKnownToDiffer(Command command) {
        int cursor = command.name().equals("scan") ? 0 : 1;
        if (command.name().endsWith("scan") && command.count() > cursor) {
            // The clone accepts the cursors that Redis 7.0 accepts, which include the empty and negative ones.
            return command.string(cursor).matches("|[- ].*");
        }
        if (command.name().matches("hp?expire")) {
            // Two equal TTLs that are set within one millisecond give the same deadline, and otherwise a later one.
            return !Collections.disjoint(words(command), List.of("GT", "LT"));
        }
        if (command.name().equals("xadd")
                && command.count() > 0
                && command.string(0).startsWith("once")) {
            // Without NOMKSTREAM, a new stream gets an ID from each server's clock.
            return words(command).contains("*") && !words(command).contains("NOMKSTREAM");
        }
        if (command.name().equals("set") && words(command).contains("GET") && hasInvalidDigest(command)) {
            return true; // Redis sends two replies: the old value, and the error.
        }
        // With LIMIT, Redis does not keep the order of elements whose sort keys are equal.
        return command.name().startsWith("sort") && words(command).containsAll(List.of("BY", "ALPHA", "LIMIT"));
    }

    private static boolean hasInvalidDigest(Command set) {
        return IntStream.range(1, set.count())
                .anyMatch(at -> set.string(at - 1).matches("IFD(EQ|NE)") && set.length(at) != 16);
    }

    static boolean isByLex(Command command) {
        return command.name().contains("lex") || words(command).contains("BYLEX");
    }

    static Set<String> words(Command command) {
        return IntStream.range(0, command.count()).mapToObj(command::string).collect(Collectors.toSet());
    }

    /** Normalizes the parts of a reply that may differ: the order of keys, random choices, and stream timestamps. */
    static List<String> comparable(Command command, List<String> original) {
        // Redis keeps negative zero in calculations, but loses the sign in small sorted sets.
        List<String> reply = original.stream()
                .map(part -> part.equals("$-0") || part.equals(",-0") ? part.charAt(0) + "0" : part)
                .toList();
        return switch (command.name()) {
            case "keys" -> reply.stream().sorted().toList();
            case "scan" ->
                command.count() > 0 && command.is(0, "0")
                        ? reply.stream().sorted().toList()
                        : reply.subList(0, 1);
            case "hkeys", "hvals", "smembers", "sinter", "sunion", "sdiff" ->
                reply.stream().sorted().toList();
            case "hgetall" -> pairs(reply, 1);
            case "hscan", "sscan", "zscan" ->
                command.count() > 1 && !command.is(1, "0")
                        ? reply.subList(0, 1)
                        : command.name().equals("sscan") || words(command).contains("NOVALUES")
                                ? reply.stream().sorted().toList()
                                : pairs(command.name().equals("zscan") ? withParsedScores(reply) : reply, 3);
            case "spop", "srandmember", "hrandfield", "zrandmember" ->
                reply.get(0).startsWith("$") ? List.of("a member") : reply.subList(0, 1);
            case "randomkey" -> reply.get(0).equals("null") ? reply : List.of("a key");
            case "xinfo", "xpending", "xreadgroup" -> withoutTimes(reply);
            default -> reply;
        };
    }

    /** Masks delivery times, consumer seen times and the size of the radix tree, which only Redis has. */
    private static List<String> withoutTimes(List<String> reply) {
        List<String> rest = new ArrayList<>(reply);
        for (int i = 1; i < reply.size(); i++) {
            boolean isBeforeDeliveries =
                    i + 1 < reply.size() && reply.get(i + 1).startsWith(":");
            // An active time of -1 means never, and is compared.
            if (reply.get(i).matches(":\\d+")
                    && (isBeforeDeliveries || reply.get(i - 1).matches("\\$(idle|inactive|.*-time|radix-tree-.*)"))) {
                rest.set(i, "a number");
            }
        }
        return rest;
    }

    /** In Redis, the digits of a score in a {@code ZSCAN} reply depend on how large the sorted set has ever been. */
    private static List<String> withParsedScores(List<String> reply) {
        List<String> parsed = new ArrayList<>(reply);
        for (int i = 4; i < reply.size(); i += 2) {
            parsed.set(i, "" + Double.parseDouble(reply.get(i).substring(1).replace("inf", "Infinity")));
        }
        return parsed;
    }

    /** Sorts the field-value pairs of a reply. */
    private static List<String> pairs(List<String> reply, int from) {
        List<String> sorted = new ArrayList<>();
        for (int i = from; i + 1 < reply.size(); i += 2) {
            sorted.add(reply.get(i) + " " + reply.get(i + 1));
        }
        Collections.sort(sorted);
        sorted.addAll(reply.subList(0, Math.min(from, reply.size())));
        return sorted;
    }

    /**
     * Whether two TTL replies are close enough. The servers get a command one after the other, and on a busy host
     * seconds may pass in between.
     */
    static boolean isNearlySameTime(Command command, List<String> theirs, List<String> ours) {
        long tolerance = command.name().matches("h?p.*") ? 5_000 : 5;
        return command.name().matches("h?p?(ttl|expiretime)")
                && theirs.size() == ours.size()
                && IntStream.range(0, ours.size()).allMatch(i -> isNear(theirs.get(i), ours.get(i), tolerance));
    }

    private static boolean isNear(String theirs, String ours, long tolerance) {
        if (!theirs.matches(":\\d+") || !ours.matches(":\\d+")) {
            return theirs.equals(ours);
        }
        return Math.abs(Long.parseLong(theirs.substring(1)) - Long.parseLong(ours.substring(1))) <= tolerance;
    }
}
