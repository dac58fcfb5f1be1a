package dev.huck.common;

/** Truncates, trims and redacts text that comes from users. */
public final class Texts {
    /** Stands for a secret. */
    public static final String REDACTED = "(redacted)";

    private Texts() {}

    /**
     * Truncates a text that is longer than the limit.
     *
     * @param text the text to truncate
     * @param most the maximum number of characters to keep
     * @return the text, or its start followed by three dots
     */
    public static String shortened(String text, int most) {
        return text.length() <= most ? text : text.substring(0, most) + "...";
    }

    /**
     * Strips white space and invisible characters from both ends of a line. Editors and web pages insert no-break and
     * zero-width spaces into text.
     */
    public static String trimmed(String line) {
        int begin = 0;
        int end = line.length();
        while (begin < end && isBlank(line.charAt(begin))) {
            begin++;
        }
        while (begin < end && isBlank(line.charAt(end - 1))) {
            end--;
        }
        return line.substring(begin, end);
    }

    /**
     * Hides what may be a secret in a URL or an address: the user and the password before an {@code @}, and the query.
     *
     * @param text any text; a path that was made from a URL has only one slash after the scheme
     * @return the text, with {@code (redacted)} in those places
     */
    public static String withoutUrlSecrets(String text) {
        int colon = text.indexOf(':');
        if (colon < 0) {
            return text;
        }
        boolean isUrl = text.startsWith(":/", colon);
        int begin = !isUrl ? 0 : colon + (text.startsWith("://", colon) ? 3 : 2);
        int at = text.lastIndexOf('@');
        int query = isUrl ? text.indexOf('?', begin) : -1;
        if (query >= 0 && query < at) {
            return text.substring(0, begin) + REDACTED;
        }
        String shown = query < 0 ? text : text.substring(0, query + 1) + REDACTED;
        return at < colon ? shown : shown.substring(0, begin) + REDACTED + shown.substring(at);
    }

    private static boolean isBlank(char letter) {
        return Character.isWhitespace(letter)
                || Character.isSpaceChar(letter)
                || letter == '\uFEFF'
                || letter == '\u200B'
                || letter == '\u001A';
    }
}
