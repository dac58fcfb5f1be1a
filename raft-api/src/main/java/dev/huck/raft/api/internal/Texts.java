package dev.huck.raft.api.internal;

/** Truncates and trims text that comes from users. */
public final class Texts {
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

    private static boolean isBlank(char letter) {
        return Character.isWhitespace(letter)
                || Character.isSpaceChar(letter)
                || letter == '\uFEFF'
                || letter == '\u200B'
                || letter == '\u001A';
    }
}
