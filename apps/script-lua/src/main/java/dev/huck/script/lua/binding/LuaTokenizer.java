package dev.huck.script.lua.binding;

/** Splits a script into words, strings, comments and single characters. */
public final class LuaTokenizer {
    private LuaTokenizer() {}

    /** Returns the end of the token that starts at the given index. An unterminated string ends with the text. */
    public static int end(String text, int from) {
        return Math.min(expectedEnd(text, from), text.length());
    }

    private static int expectedEnd(String text, int from) {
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

    /** Returns the end of a long bracket such as {@code [==[ this ]==]}, or {@code from} if none starts there. */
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
