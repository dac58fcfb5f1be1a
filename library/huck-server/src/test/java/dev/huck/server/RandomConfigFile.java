package dev.huck.server;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Generates a configuration file with random syntax variants, line ends and encoding. */
final class RandomConfigFile {
    private static final String[] PIECES = {
        "a",
        "Z",
        "7",
        "high",
        " ",
        "  ",
        "\t",
        "#",
        " #",
        "\"",
        "'",
        "\\",
        "\\u12",
        "=",
        ":",
        "/",
        "C:\\",
        "\u00fc",
        "\u4e16",
        "\ud83d\ude00",
        "-",
        ",",
        "\u00a0"
    };
    private static final String[] ENDS = {"\n", "\r\n", "\r"};
    private static final String[] BLANKS = {"", "", " ", "\t", "  ", "\u00a0"};
    private static final String[] BETWEEN = {" ", "\t", "   ", "=", " = ", " =", "= ", ": ", " : "};
    private static final String[] COMMENTS = {"", "", " # it's \"so\"", "\t#", "  #port 1"};

    private final Random random;
    private final String text;
    private final Charset charset;
    private final String mark;

    RandomConfigFile(Random random, Map<Setting, String> settings) {
        this.random = random;
        List<String> lines = new ArrayList<>();
        settings.forEach((setting, value) -> lines.add(line(setting, value)));
        for (int i = random.nextInt(4); i > 0; i--) {
            lines.add(any("", "  ", "# port 1", "#", " \t# id x", "\ufeff"));
        }
        Collections.shuffle(lines, random);
        String end = any(ENDS);
        text = String.join(end, lines) + (random.nextBoolean() ? end : "");
        charset = any(
                StandardCharsets.UTF_8, StandardCharsets.UTF_8, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE);
        mark = random.nextBoolean() || !charset.equals(StandardCharsets.UTF_8) ? "\ufeff" : "";
    }

    /** Returns a random value, which is usually not valid for any setting. */
    static String value(Random random) {
        return IntStream.range(0, 1 + random.nextInt(5))
                .mapToObj(i -> PIECES[random.nextInt(PIECES.length)])
                .collect(Collectors.joining());
    }

    private String line(Setting setting, String value) {
        String name =
                any(setting.longName(), setting.name(), setting.longName().toUpperCase(Locale.ROOT), setting.option());
        boolean quotes = value.indexOf('"') >= 0 || value.indexOf('\'') >= 0;
        // A value that contains quotes may have only one valid representation.
        String written = ConfigurationFile.format(value).orElseThrow();
        written = quotes ? written : any(written, '"' + value + '"', "'" + value + "'");
        boolean bare = written.equals(value);
        // After a plain space, a leading = or : of the value would be taken as the separator.
        String between = bare && (value.startsWith("=") || value.startsWith(":")) ? any("=", ": ") : any(BETWEEN);
        // Omit the comment if a quote in it could end a quoted value, or after an unquoted password.
        String comment = (bare ? setting == Setting.AUTH : quotes) ? "" : any(COMMENTS);
        return any(BLANKS) + name + between + written + any(BLANKS) + comment + any(BLANKS);
    }

    @SafeVarargs
    private <T> T any(T... choices) {
        return choices[random.nextInt(choices.length)];
    }

    String text() {
        return text;
    }

    byte[] bytes() {
        return (mark + text).getBytes(charset);
    }
}
