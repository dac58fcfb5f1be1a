package dev.huck.service.http.console;

import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Makes JSON easy to read. It works on the text, so numbers keep their digits, and JSON that was cut is accepted. */
final class JsonText {
    private static final String SHORT_ESCAPES = "\"\\bfnrt";
    private static final String ESCAPED = "\"\\\b\f\n\r\t";
    private static final int MAX_INDENTED_LEVELS = 20;

    private static final Pattern ESCAPE = Pattern.compile("\\\\(?:u\\p{XDigit}{4}|[\"\\\\bfnrt])");
    private static final Pattern PAIR_OR_BACKSLASH =
            Pattern.compile("\\\\u[dD][89abAB]\\p{XDigit}{2}\\\\u[dD][c-fC-F]\\p{XDigit}{2}|\\\\\\\\");
    private static final Pattern INVISIBLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Z}&&[^ \\n]]");

    private JsonText() {}

    /** Shows a text without its quotes unless it is empty, and null as nothing. */
    static String toCell(String json) {
        if (json.equals("null")) {
            return "";
        } else if (!json.startsWith("\"") || json.equals("\"\"")) {
            return readable(json);
        }
        String text = json.substring(1, json.length() - (json.endsWith("\"") ? 1 : 0));
        return readable(ESCAPE.matcher(text)
                .replaceAll(escape -> escape.group().equals("\\\"") ? "\"" : Matcher.quoteReplacement(escape.group())));
    }

    /** Converts what a user has typed, or copied from a cell, to the beginning of a key. A final star means what it means in Redis. */
    static String toPrefix(String typed) {
        if (typed.startsWith("{\"")) {
            return typed;
        }
        return typed.equals("\"\"") ? "" : unescape(typed.replaceFirst("[*…]$", ""));
    }

    private static String unescape(String text) {
        return ESCAPE.matcher(text).replaceAll(escape -> Matcher.quoteReplacement(characterOf(escape)));
    }

    private static String characterOf(MatchResult escape) {
        String text = escape.group();
        return String.valueOf(
                text.length() == 2
                        ? ESCAPED.charAt(SHORT_ESCAPES.indexOf(text.charAt(1)))
                        : (char) Integer.parseInt(text.substring(2), 16));
    }

    /** Shows the characters that JSON has as pairs of escapes, and escapes those that are invisible or reverse the direction of text. */
    static String readable(String json) {
        String joined = PAIR_OR_BACKSLASH
                .matcher(json)
                .replaceAll(found -> Matcher.quoteReplacement(
                        found.group().length() == 2 ? found.group() : unescape(found.group())));
        return INVISIBLE.matcher(joined).replaceAll(found -> {
            StringBuilder escapes = new StringBuilder();
            found.group().chars().forEach(each -> escapes.append(String.format(Locale.ROOT, "\\\\u%04X", each)));
            return escapes.toString();
        });
    }

    /** Puts each field and element of a whole value on a line of its own. */
    static String indent(String json) {
        StringBuilder out = new StringBuilder();
        int depth = 0;
        for (int i = 0; i < json.length(); i++) {
            char next = json.charAt(i);
            switch (next) {
                case '"' -> {
                    int end = endOfString(json, i);
                    out.append(json, i, end + 1);
                    i = end;
                }
                case '{', '[' -> {
                    boolean isEmpty = json.startsWith("{}", i) || json.startsWith("[]", i);
                    out.append(next).append(isEmpty ? String.valueOf(json.charAt(++i)) : newLine(++depth));
                }
                case '}', ']' -> out.append(newLine(--depth)).append(next);
                case ',' -> out.append(next).append(newLine(depth));
                case ':' -> out.append(": ");
                default -> out.append(Character.isWhitespace(next) ? "" : String.valueOf(next));
            }
        }
        return out.toString();
    }

    private static int endOfString(String json, int start) {
        int end = start + 1;
        while (json.charAt(end) != '"') {
            end += json.charAt(end) == '\\' ? 2 : 1;
        }
        return end;
    }

    private static String newLine(int depth) {
        return "\n" + "  ".repeat(Math.max(0, Math.min(depth, MAX_INDENTED_LEVELS)));
    }
}
