package dev.huck.system.memory;

import dev.huck.harness.NodeProcess;
import dev.huck.harness.RespTestClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Arguments with which a write succeeds again and again, and of which some are new each time. They are found by trial. */
final class WriteTemplate {
    private static final int TRIALS = 400;
    private static final String LONG = "x".repeat(20_000);
    private static final String SHORT = "x".repeat(200);
    private static final String NAME = "x".repeat(90);
    private static final String LABEL = "x".repeat(1000);

    /** A {@code %} stands for a new number. */
    private static final List<String> WORDS = List.of(
            "%" + LONG,
            "%" + LONG,
            "%" + LONG,
            "%" + LABEL,
            "%" + NAME,
            "/%" + SHORT,
            "/%" + SHORT,
            "1",
            "1",
            "1",
            "2",
            "%",
            "*",
            "100000");

    /** Words for the arguments that the trials would not find, by the end of the argument's name. */
    private static final Map<String, List<String>> BY_NAME = Map.of(
            "key", List.of("{k}%" + LONG, "{k}string", "{k}list", "{k}set", "{k}zset", "{k}hash", "{k}stream"),
            "source", List.of("{k}string", "{k}list", "{k}set", "{k}zset"),
            "script", List.of("return 1 --%" + LONG),
            "code", List.of("#!lua name=l%\nredis.register_function('f%', function() end) --" + LONG),
            "group", List.of("group", "%" + LONG),
            "timeout", List.of("0.001"),
            "numkeys", List.of("1"));

    /** Data for the commands that need some. Other servers than the clone refuse these. */
    private static final List<Object[]> SAMPLES = Stream.of(
                    "SET {k}string 1",
                    "RPUSH {k}list 1 2",
                    "SADD {k}set 1 2",
                    "ZADD {k}zset 1 1 2 2",
                    "HSET {k}hash 1 1",
                    "XADD {k}stream * 1 1",
                    "XGROUP CREATE {k}stream group 0")
            .map(line -> (Object[]) line.split(" "))
            .toList();

    /** @param arguments as {@code COMMAND DOCS} describes them */
    record Syntax(String name, boolean isMarkedAsGrowing, List<?> arguments) {}

    private final List<String> words;
    private long number = 1_000_000;

    private WriteTemplate(List<String> words) {
        this.words = words;
    }

    /** Returns the commands that go into the log and that an ordinary user may send. */
    static List<Syntax> writesOf(NodeProcess node) throws IOException {
        List<Syntax> writes = new ArrayList<>();
        for (Object name : list(node.ask("COMMAND", "LIST"))) {
            List<?> info = list(list(node.ask("COMMAND", "INFO", name)).get(0));
            List<?> flags = list(info.get(2));
            boolean isWrite = flags.contains("write") || list(info.get(6)).contains("@scripting");
            boolean waitsForOthers = name.toString().matches("barrier\\|(await|enter)");
            if (isWrite
                    && !waitsForOthers
                    && !flags.contains("admin")
                    && !flags.contains("internal")
                    && list(info.get(9)).isEmpty()) {
                List<?> docs = list(list(node.ask("COMMAND", "DOCS", name)).get(1));
                writes.add(new Syntax(name.toString(), flags.contains("denyoom"), list(field(docs, "arguments"))));
            }
        }
        return writes;
    }

    private static List<?> list(@Nullable Object reply) {
        return reply instanceof List<?> elements ? elements : List.of();
    }

    private static @Nullable Object field(List<?> map, String name) {
        for (int i = 0; i < map.size(); i += 2) {
            if (name.equals(map.get(i))) {
                return map.get(i + 1);
            }
        }
        return null;
    }

    /** Returns the longest template that the trials find; null if they find none with a long new word. */
    static @Nullable WriteTemplate find(Syntax syntax, RespTestClient client) throws IOException {
        Random random = new Random(syntax.name().hashCode());
        client.pipeline(SAMPLES);
        WriteTemplate best = null;
        for (int trial = 0; trial < TRIALS; trial++) {
            List<String> words = new ArrayList<>(List.of(syntax.name().split("\\|")));
            syntax.arguments().forEach(argument -> add(list(argument), random, words));
            WriteTemplate template = new WriteTemplate(words);
            template.number += trial * 10L;
            if (template.bytes() > (best == null ? NAME.length() : best.bytes())
                    && client.pipeline(List.of(template.next(), template.next())).stream()
                            .noneMatch(RespTestClient.ErrorReply.class::isInstance)) {
                best = template;
            }
        }
        if (best != null) {
            best.number += 10L * TRIALS;
        }
        return best;
    }

    private static void add(List<?> argument, Random random, List<String> words) {
        String name = String.valueOf(field(argument, "name"));
        Object token = field(argument, "token");
        if ("WAIT".equals(token)) {
            words.addAll(List.of("WAIT", "0"));
            return;
        }
        if (list(field(argument, "flags")).contains("optional") && ("BLOCK".equals(token) || random.nextInt(4) > 0)) {
            return;
        }
        if (token != null) {
            words.add(token.toString());
        }
        List<?> parts = list(field(argument, "arguments"));
        switch (String.valueOf(field(argument, "type"))) {
            case "oneof" -> add(list(parts.get(random.nextInt(parts.size()))), random, words);
            case "block" -> parts.forEach(part -> add(list(part), random, words));
            case "pure-token" -> {}
            default -> {
                List<String> choices = BY_NAME.entrySet().stream()
                        .filter(each -> name.endsWith(each.getKey()))
                        .map(Map.Entry::getValue)
                        .findAny()
                        .orElse(WORDS);
                words.add(choices.get(random.nextInt(choices.size())));
            }
        }
    }

    int bytes() {
        return words.stream().mapToInt(String::length).sum();
    }

    Object[] next() {
        String fresh = Long.toString(++number);
        return words.stream().map(word -> word.replace("%", fresh)).toArray();
    }
}
