package dev.huck.example.clone;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.huck.example.clone.command.script.ReplicatedScriptCache;
import dev.huck.example.clone.store.ReplicatedSettings;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.command.CommandArgument;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * Generates random commands from the syntax that a command table declares for its help, so new commands are covered
 * automatically. Most generated commands are valid; some have too many, too few or malformed arguments.
 */
final class RandomCommandGenerator {
    private static final String[] TEXTS = {
        "",
        "0",
        "1",
        "-1",
        "01",
        "abc",
        "9223372036854775807",
        "-9223372036854775808",
        "9223372036854775808",
        " 1",
        "1.5",
        "-0",
        "3e2",
        "LEFT",
        "NX"
    };
    private static final String[] POSITIONS = {"0", "1", "2", "5", "-1", "-2", "-9", "100", "x", ""};
    private static final String[] FILLING = {"hset", "rpush", "sadd", "zadd", "zadd"};
    /** TTL arguments that are either invalid or so long that no key expires while two servers are compared. */
    private static final String[] TIMES = {
        "100000", "200000", "300000", "0", "-1", "x", "9223372036854775807", "9223372036854775"
    };

    /** A small set of members, so that commands often use the same members. */
    private static final String[] MEMBERS = {"a", "b", "c", "d", "1", "2", "-3", "", "a", "b", "1", "2"};

    private static final String[] SCORES = {
        "0",
        "1",
        "1",
        "2",
        "2",
        "-1",
        "1.5",
        "-0",
        "3e2",
        "0.1",
        "1e300",
        "inf",
        "-inf",
        "0x10",
        "17179869184.5",
        "x",
        "nan"
    };
    private static final String[] BOUNDS = {
        "0", "1", "(1", "2", "(2", "-1", "1.5", "-inf", "+inf", "(inf", "-inf", "inf", "x", "(", " 1", "-inf", "+inf"
    };
    private static final String[] LEX_BOUNDS = {
        "-", "+", "[a", "(a", "[b", "(c", "[", "(", "[1", "-", "+", "a", "", "[ab"
    };

    private static final String[] TIMEOUTS = {"0.001", "0.002", "1e-3", "-1", "x"};

    static final String[] SCRIPTS = {
        "return {KEYS, ARGV}",
        "return redis.call('GET', KEYS[1])",
        "redis.call('SET', KEYS[1], ARGV[1] or 'none') return redis.call('INCR', KEYS[1])",
        "for i, v in ipairs(ARGV) do redis.pcall('RPUSH', KEYS[1], v, i) end return redis.pcall('LLEN', KEYS[1])",
        "local old = redis.pcall('TYPE', KEYS[1]) redis.pcall('DEL', KEYS[1]) return old",
        "return #ARGV > 0 and cjson.encode(ARGV) or 1.5",
        "return redis.pcall(unpack(ARGV))",
        "return ="
    };

    private static final String[] LIBRARIES = {
        "#!lua name=one\nredis.register_function('f', function(keys, args) return redis.call('APPEND', keys[1], #args) end)",
        "#!lua name=one\nredis.register_function('f', function(keys, args) return {keys, args} end)",
        "#!lua name=two\nredis.register_function{function_name = 'g', flags = {'no-writes'},"
                + " callback = function(keys) return redis.pcall('TYPE', keys[1]) end}",
        "#!lua name=two\nredis.register_function('f', function() end)"
    };

    private final List<CommandSpec> specs;
    private final RandomGenerator random;
    private final String[] times;
    private final StreamCommandGenerator streams;
    private final GeoCommandGenerator geo;
    private boolean large;

    /** Creates a generator whose keys do not expire during a test. */
    RandomCommandGenerator(CommandTable table, RandomGenerator random, List<String> excluded) {
        this(table, random, excluded, TIMES);
    }

    /**
     * Creates a generator with the given TTL arguments.
     *
     * @param excluded the names of commands not to generate
     * @param times the TTL arguments to choose from, in seconds or milliseconds
     */
    RandomCommandGenerator(CommandTable table, RandomGenerator random, List<String> excluded, String... times) {
        this.random = random;
        this.times = times;
        streams = new StreamCommandGenerator(random, !Arrays.equals(times, TIMES));
        geo = new GeoCommandGenerator(random);
        Set<String> containers = table.specs().stream()
                .filter(spec -> spec.name().contains("|"))
                .map(spec -> spec.name().substring(0, spec.name().indexOf('|')))
                .collect(Collectors.toSet());
        specs = table.specs().stream()
                .filter(spec -> !spec.name().contains("|") && !excluded.contains(spec.name()))
                .filter(spec -> !spec.flags().contains("internal") && !containers.contains(spec.name()))
                .filter(spec -> !spec.flags().contains("admin"))
                .filter(spec -> !Set.of("dump", "restore")
                        .contains(spec.name())) // These commands are left out because their payloads differ from
                // those of Redis.
                .toList();
    }

    /** Makes the generator build collections that are too large to be packed. */
    RandomCommandGenerator large() {
        large = true;
        return this;
    }

    Command next() {
        CommandSpec spec = specs.get(random.nextInt(specs.size()));
        if (random.nextInt(4) == 0) { // Favor commands that add elements, because far more commands remove elements.
            String name = any(FILLING);
            spec = specs.stream()
                    .filter(other -> other.name().equals(name))
                    .findFirst()
                    .orElse(spec);
        }
        if (spec.group().equals("stream") || spec.group().equals("geo")) {
            return nextStreamOrGeoCommand();
        }
        if (spec.name().matches("fcall.*|evalsha.*") && random.nextInt(4) == 0) {
            return switch (random.nextInt(6)) {
                case 0 -> Command.of("FUNCTION", "DELETE", any("one", "two"));
                case 1 -> Command.of("SCRIPT", "LOAD", any(SCRIPTS));
                case 2 -> Command.of("FUNCTION", "LOAD", any(LIBRARIES));
                default -> Command.of("FUNCTION", "LOAD", "REPLACE", any(LIBRARIES));
            };
        }
        // Flushes, blocking commands and DISCARD are made rare. Otherwise there would be little data, and commands on
        // missing keys reveal few differences.
        boolean isRare = spec.name().startsWith("flush")
                || spec.flags().contains("blocking")
                || spec.name().equals("discard");
        return isRare && random.nextInt(20) != 0 ? next() : command(spec);
    }

    Command nextHashCommand() {
        List<CommandSpec> ofHashes =
                specs.stream().filter(spec -> spec.group().equals("hash")).toList();
        return command(ofHashes.get(random.nextInt(ofHashes.size())));
    }

    Command nextStringCommand() {
        List<CommandSpec> ofStrings = specs.stream()
                .filter(spec -> spec.name().matches("increx|set|delex|digest|bitop|get|pexpiretime"))
                .toList();
        return command(ofStrings.get(random.nextInt(ofStrings.size())));
    }

    /** Returns a stream or geo command. These commands have their own generators. */
    Command nextStreamOrGeoCommand() {
        String line = random.nextInt(4) == 0 ? geo.next() : streams.next();
        List<String> words = new ArrayList<>(List.of(line.split(" +")));
        String name = words.remove(0);
        // Only later arguments are mutated, so that no other number shifts into the position of a time or of a key with
        // distances.
        int from = name.endsWith("claim") ? 4 : Math.max(words.indexOf("BLOCK"), words.indexOf("IDLE")) + 2;
        if (from < words.size() && name.matches("x.*|geo.*") && random.nextInt(15) == 0) {
            if (random.nextBoolean()) {
                words.remove(random.nextInt(from, words.size()));
            } else {
                words.add(random.nextInt(from, words.size() + 1), any(TEXTS));
            }
        }
        return Command.of(name, words.toArray());
    }

    private Command command(CommandSpec spec) {
        List<String> words = new ArrayList<>();
        for (CommandArgument argument : spec.syntax()) {
            add(spec, argument, words);
        }
        if (spec.name().equals("zrange") || spec.name().equals("zrangestore")) {
            String[] bounds = words.contains("BYLEX") ? LEX_BOUNDS : words.contains("BYSCORE") ? BOUNDS : POSITIONS;
            int from = spec.name().equals("zrange") ? 1 : 2;
            words.set(from, any(bounds));
            words.set(from + 1, any(bounds));
        }
        if (spec.name().equals("msetex") && random.nextInt(10) > 0) {
            long options = words.stream()
                    .dropWhile(word -> !word.matches("NX|XX|[EP]X(AT)?|KEEPTTL"))
                    .count();
            words.set(0, "" + (words.size() - options) / 2);
        }
        if (spec.name().startsWith("sort") && words.contains("BY")) {
            // Use a list, because a set has no defined order for elements with equal weights.
            words.set(0, "list" + random.nextInt(3));
        }
        int fields = words.indexOf("FIELDS");
        if (fields > 0 && random.nextInt(20) > 0) {
            words.set(
                    fields + 1, "" + (words.size() - fields - 2) / (spec.name().equals("hsetex") ? 2 : 1));
        }
        int weights = words.indexOf("WEIGHTS");
        if (weights > 0 && random.nextInt(10) > 0) { // Generate exactly one weight for each key.
            while (weights + 1 < words.size()
                    && !List.of("AGGREGATE", "WITHSCORES").contains(words.get(weights + 1))) {
                words.remove(weights + 1);
            }
            for (int key = spec.name().endsWith("store") ? 2 : 1; key < weights; key++) {
                words.add(weights + 1, value(spec, "weight"));
            }
        }
        if (random.nextInt(20) == 0 && !words.isEmpty()) {
            words.remove(random.nextInt(words.size()));
        }
        if (random.nextInt(20) == 0) {
            words.add(random.nextInt(words.size() + 1), any(TEXTS));
        }
        if (spec.name().endsWith("scan") && !words.isEmpty()) {
            // Scan everything in one page, because the cursors of two servers are not comparable.
            words.addAll(List.of("COUNT", "100000"));
        }
        if (spec.flags().contains("blocking") && !words.isEmpty()) {
            // Blocking commands get only short timeouts.
            words.set(spec.name().endsWith("mpop") ? 0 : words.size() - 1, any(TIMEOUTS));
        }
        return Command.of(
                spec.name(),
                words.stream().map(word -> word.getBytes(ISO_8859_1)).toArray());
    }

    private void add(CommandSpec spec, CommandArgument argument, List<String> words) {
        if (argument.optional() && random.nextInt(4) != 0) {
            return;
        }
        int more = large && random.nextInt(30) == 0 ? 200 : 0;
        int first = words.size();
        do {
            if (!argument.token().isEmpty()) {
                words.add(argument.token());
            }
            switch (argument.kind()) {
                case TOKEN -> {}
                case STRING -> words.add(value(spec, argument.name()));
                case ONE_OF ->
                    add(
                            spec,
                            argument.parts().get(random.nextInt(argument.parts().size())),
                            words);
                case BLOCK -> argument.parts().forEach(part -> add(spec, part, words));
            }
        } while (argument.multiple() && (random.nextInt(3) == 0 || more-- > 0));
        boolean isCounted =
                first > 0 && argument.name().equals("key") && spec.flags().contains("movablekeys");
        if (isCounted && random.nextInt(10) > 0) {
            words.set(first - 1, "" + (words.size() - first));
        }
    }

    private String value(CommandSpec spec, String name) {
        return switch (name) {
            case "key", "newkey", "source", "destination", "key1", "key2", "destkey", "sourcekey" -> key(spec);
            case "field", "member", "pivot" -> member();
            case "score" -> any(SCORES);
            case "min", "max" -> any(spec.name().contains("lex") ? LEX_BOUNDS : BOUNDS);
            case "from", "to" -> ""; // The bound is filled in later, because it depends on the options that follow.
            case "weight" -> any("1", "2", "-1", "0", "0.5", "1", "2", "inf", "x");
            case "numkeys", "numfields" -> any("1", "1", "2", "0", "-1", "x");
            case "limit", "rank", "len" -> any("0", "1", "2", "3", "-1", "x");
            case "pattern" -> text("ab*?[]^-\\\u00e9", 6);
            case "value", "element", "increment", "decrement" -> any(TEXTS);
            case "count", "start", "stop", "end", "index", "offset", "min-match-len" -> any(POSITIONS);
            case "bit-offset" -> any("0", "1", "7", "8", "63", "100", "-1", "#1", "#3", "x", "4294967296");
            case "name" -> ReplicatedSettings.EVENTS;
            case "bit" -> any("0", "1", "0", "1", "2", "x");
            case "encoding" -> any("u1", "u8", "i8", "i5", "i64", "u63", "u64", "i0", "x8", "i");
            case "integer" ->
                any("0", "1", "-1", "100", "-129", "255", "9223372036854775807", "-9223372036854775808", "x");
            case "float", "lowerbound", "upperbound" ->
                any("0", "1", "5", "-2", "100", "0.1", "-1e30", "1e4932", "inf", "-inf", "-9223372036854775807", "x");
            case "digest" -> // Those of the empty string, then two that match no string.
                any("2d06800538d394c2", "2D06800538D394C2", "000000000000000z", "abc");
            case "seconds", "milliseconds" -> any(times);
            case "unix-time-seconds" -> any("3000000000", "4000000000", "0", "-1", "x", "9223372036854775807");
            case "unix-time-milliseconds" ->
                any("3000000000000", "4000000000000", "0", "-1", "x", "9223372036854775807");
            case "timeout" -> any(TIMEOUTS);
            case "type" -> any("string", "list", "LIST", "hash", "set", "zset", "stream");
            case "script" -> any(SCRIPTS);
            case "sha1" -> ReplicatedScriptCache.name(any(SCRIPTS).getBytes(ISO_8859_1));
            case "function" -> any("f", "g", "nothing");
            case "arg" -> any(TEXTS);
            case "cursor" -> any("0", "0", "0", "x");
            case "db", "index1", "index2" -> any("0", "1", "0", "1", "2", "16", "-1", "x", "2147483648");
            default -> throw new IllegalArgumentException("say here what a '" + name + "' is");
        };
    }

    /** Returns a random key, usually a key that holds the command's data type. */
    private String key(CommandSpec spec) {
        if (spec.name().startsWith("sort")) {
            return any("list", "set", "sorted-set") + random.nextInt(3);
        }
        boolean isCollection = List.of("hash", "list", "set", "sorted-set").contains(spec.group());
        return isCollection && random.nextInt(20) > 0 ? spec.group() + random.nextInt(3) : text("ab-]", 2);
    }

    private String member() {
        if (large && random.nextBoolean()) {
            return "m" + random.nextInt(300);
        }
        return large && random.nextInt(50) == 0 ? "x".repeat(random.nextInt(63, 67)) : any(MEMBERS);
    }

    private String any(String... texts) {
        return texts[random.nextInt(texts.length)];
    }

    private String text(String alphabet, int longest) {
        char[] text = new char[random.nextInt(longest + 1)];
        for (int i = 0; i < text.length; i++) {
            text[i] = alphabet.charAt(random.nextInt(alphabet.length()));
        }
        return String.valueOf(text);
    }

    /** Formats a command as a user would type it. */
    static String spelled(Command command) {
        StringBuilder text = new StringBuilder(command.name());
        for (int i = 0; i < command.count(); i++) {
            text.append(" '").append(new String(command.bytes(i), ISO_8859_1)).append('\'');
        }
        return text.toString();
    }
}
