package dev.huck.example.clone.command.support;

import org.jspecify.annotations.Nullable;

/**
 * The replicated record that a cluster's data has moved to another cluster.
 *
 * @param place where the data went; empty if there is no fence
 * @param refusesReads false for a fence that was set before command version 7, which refuses only writes
 */
public record Fence(String place, boolean refusesReads) {
    public static final Fence NONE = new Fence("", false);

    /** Precedes the place of a fence that refuses reads. A place has no control characters. */
    private static final String READS_MARK = "\n";

    /** Parses the result of {@link #encode}. */
    public static Fence decode(String text) {
        boolean refusesReads = text.startsWith(READS_MARK);
        return new Fence(refusesReads ? text.substring(READS_MARK.length()) : text, refusesReads);
    }

    /** Returns the text for snapshots and checksums. */
    public String encode() {
        return refusesReads ? READS_MARK + place : place;
    }

    public boolean isSet() {
        return !place.isEmpty();
    }

    /** Returns the error for a write. */
    String error() {
        return "READONLY the data has moved to " + place + ": connect to that cluster";
    }

    /** Returns the error for any other use of the data; null if that is allowed. */
    public @Nullable String readError() {
        return refusesReads ? error() : null;
    }
}
