package dev.huck.clone.page;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What the user has typed to find keys. Text with a star is a pattern of Redis, or a whole name. Other text is the beginning
 * of a name, and only if no key begins so, a pattern with {@code ?} or {@code [}. A name may be written with the escapes that
 * the page shows, or without them.
 *
 * @param patterns the patterns that are searched one after the other, with one character for each byte
 * @param isLastAFallback whether the last pattern is searched only if the others have found nothing
 */
record KeyFilter(List<String> patterns, boolean isLastAFallback) {
    private static final Pattern ESCAPE = Pattern.compile("(?s)\\\\(x\\p{XDigit}{2}|.)");

    static KeyFilter parse(String typed) {
        String text = new String(typed.getBytes(UTF_8), ISO_8859_1);
        String name = ESCAPE.matcher(text).replaceAll(escape -> Matcher.quoteReplacement(character(escape.group(1))));
        String pattern =
                ESCAPE.matcher(text).replaceAll(escape -> Matcher.quoteReplacement("\\" + character(escape.group(1))));
        String unescaped = ESCAPE.matcher(text).replaceAll("");
        if (unescaped.contains("*")) {
            return new KeyFilter(
                    Stream.of(quote(name), quote(text), pattern).distinct().toList(), false);
        }
        boolean isPattern = unescaped.contains("?") || unescaped.contains("[");
        Stream<String> prefixes =
                Stream.of(quote(name) + "*", quote(text) + "*").distinct();
        return new KeyFilter(
                Stream.concat(prefixes, isPattern ? Stream.of(pattern) : Stream.empty())
                        .toList(),
                isPattern);
    }

    /** Returns the character for what follows a backslash. */
    private static String character(String escape) {
        return switch (escape) {
            case "n" -> "\n";
            case "r" -> "\r";
            case "t" -> "\t";
            default -> escape.length() == 1 ? escape : Character.toString(Integer.parseInt(escape.substring(1), 16));
        };
    }

    /** Returns the pattern that matches only the name. */
    static String quote(String name) {
        return name.replaceAll("[\\\\*?\\[\\]]", "\\\\$0");
    }
}
