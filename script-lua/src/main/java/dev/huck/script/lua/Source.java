package dev.huck.script.lua;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Keeps Lua's compiler from working out powers and remainders of constants, as its results depend on the processor. So
 * {@code a ^ b} becomes {@code a ^""^ b}, and {@code a % b} becomes {@code a %""^ b}. {@link Instructions} takes the addition out again.
 *
 * <p>Also gives each function with {@code ...} a variable, in which {@link Instructions} keeps those values: only there can the
 * sandbox see how much memory they take.
 */
final class Source {
    /** The second hides the first, so no script can change it. */
    private static final String VARARGS = " local __varargs__, __varargs__;";

    /** Lua's compiler keeps the jumps of these in lists, and goes through a list to add one. */
    private static final Set<String> JUMPS = Set.of("and", "or", "elseif", "break");

    private static final Pattern ESCAPE = Pattern.compile("\\\\(?:\\d{1,2}(?=\\d))?(.)", Pattern.DOTALL);

    private Source() {}

    /** The steps for those parts of compiling whose time grows with the square of the length. */
    static long steps(byte[] source) {
        String text = new String(source, StandardCharsets.ISO_8859_1);
        Collisions collisions = new Collisions();
        long jumps = 0;
        int at = 0;
        while (at < text.length()) {
            int end = Math.min(end(text, at), text.length());
            String token = text.substring(at, end);
            if (JUMPS.contains(token)) {
                jumps++;
            } else if (token.length() >= Collisions.LONG && !token.startsWith("--")) {
                collisions.made(ByteBuffer.wrap(content(token).getBytes(StandardCharsets.ISO_8859_1)));
            }
            at = end;
        }
        return collisions.steps() + jumps * jumps / 2 / Collisions.COMPARISONS;
    }

    /** The string that a name or a literal stands for, but with the last character of each escape in place of its byte. */
    private static String content(String token) {
        char first = token.charAt(0);
        if (first == '"' || first == '\'') {
            return ESCAPE.matcher(token.substring(1, token.length() - 1)).replaceAll("$1");
        }
        int bracket = first == '[' ? token.indexOf('[', 1) + 1 : 0;
        return token.substring(bracket, Math.max(bracket, token.length() - bracket));
    }

    static byte[] prepare(byte[] source) {
        String text = new String(source, StandardCharsets.ISO_8859_1);
        StringBuilder changed = new StringBuilder(VARARGS);
        boolean isHeading = false; // from "function" to the end of its parameters
        boolean hasVarargs = false;
        int at = 0;
        while (at < text.length()) {
            int end = Math.min(end(text, at), text.length());
            changed.append(text, at, end);
            if (text.charAt(at) == '^' || text.charAt(at) == '%') {
                changed.append("\"\"^");
            } else if (end - at == "function".length() && text.startsWith("function", at)) {
                isHeading = true;
                hasVarargs = false;
            } else if (text.startsWith("...", at)) {
                hasVarargs = true;
            } else if (isHeading && text.charAt(at) == ')') {
                changed.append(hasVarargs ? VARARGS : "");
                isHeading = false;
            }
            at = end;
        }
        return changed.toString().getBytes(StandardCharsets.ISO_8859_1);
    }

    /** The end of the word, string or comment that begins here, or else of the character. */
    private static int end(String text, int from) {
        char first = text.charAt(from);
        int at = from + 1;
        if (isOfWord(first)) {
            while (at < text.length() && isOfWord(text.charAt(at))) {
                at++;
            }
            return at;
        }
        if (first == '"' || first == '\'') {
            while (at < text.length() && text.charAt(at) != first) {
                at += text.charAt(at) == '\\' ? 2 : 1;
            }
            return at + 1;
        }
        if (text.startsWith("--", from)) {
            at = endOfBrackets(text, from + 2);
            if (at == from + 2) {
                while (at < text.length() && text.charAt(at) != '\n' && text.charAt(at) != '\r') {
                    at++;
                }
            }
            return at;
        }
        return Math.max(at, endOfBrackets(text, from));
    }

    private static boolean isOfWord(char character) {
        return character == '_' || Character.isLetterOrDigit(character);
    }

    /** The end of a text like {@code [==[ this ]==]}, or the same place if none begins there. */
    private static int endOfBrackets(String text, int from) {
        if (!text.startsWith("[", from)) {
            return from;
        }
        int at = from + 1;
        while (text.startsWith("=", at)) {
            at++;
        }
        if (!text.startsWith("[", at)) {
            return from;
        }
        String closing = "]" + text.substring(from + 1, at) + "]";
        int end = text.indexOf(closing, at);
        return end < 0 ? text.length() : end + closing.length();
    }
}
