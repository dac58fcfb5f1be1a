package dev.huck.raft.api.internal;

/** Truncates untrusted text before it is quoted in a log line or an error message. */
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
}
