package dev.huck.raft.api.admin;

import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A point in a cluster's history, before which a restore ends; see {@link dev.huck.raft.api.Options#restoreBefore}. */
public sealed interface RestorePoint {
    /**
     * The point before the first command whose replicated time is this time or later.
     *
     * @param time the time, between the years 1970 and 2200
     */
    record Time(Instant time) implements RestorePoint {
        /** Checks the range of the time. */
        public Time {
            if (time.isBefore(Instant.EPOCH) || time.isAfter(Instant.parse("2200-01-01T00:00:00Z"))) {
                throw new IllegalArgumentException("the time must be between the years 1970 and 2200");
            }
        }

        @Override
        public String toString() {
            return time.toString();
        }
    }

    /**
     * The point before a command of a log entry.
     *
     * @param index the entry's index, at least 1
     * @param ordinal how many commands of the entry precede the point
     */
    record Position(long index, int ordinal) implements RestorePoint {
        /** Checks the ranges of the numbers. */
        public Position {
            if (index < 1 || ordinal < 0) {
                throw new IllegalArgumentException("entries are counted from 1, and their commands from 0");
            }
        }

        @Override
        public String toString() {
            return index + ":" + ordinal;
        }
    }

    /**
     * Parses a position, such as {@code 5120} or {@code 5120:3}, or an ISO 8601 time with an offset, such as
     * {@code 2030-05-17T14:30:00Z} or {@code 2030-05-17 16:30+02:00}. A time without an offset is refused, because
     * the operator and the node may be in different time zones.
     *
     * @param text the position or time
     * @return the point
     * @throws IllegalArgumentException if the text is neither
     */
    static RestorePoint parse(String text) {
        Matcher position = Pattern.compile("(\\d{1,18})(?::(\\d{1,9}))?").matcher(text.strip());
        if (position.matches()) {
            String ordinal = position.group(2);
            return new Position(Long.parseLong(position.group(1)), ordinal == null ? 0 : Integer.parseInt(ordinal));
        }
        String iso = text.strip()
                .toUpperCase(Locale.ROOT)
                .replaceFirst("^(\\d{4}-\\d\\d-\\d\\d) ", "$1T")
                .replace(" ", "")
                .replace(',', '.')
                .replace("UTC", "Z")
                .replaceFirst("([+-]\\d\\d)(\\d\\d)$", "$1:$2");
        try {
            return new Time(OffsetDateTime.parse(iso).toInstant());
        } catch (DateTimeParseException e) {
            throw new IllegalArgumentException(
                    "a position such as 5120:3 is needed, or a time with its zone, such as 2030-05-17T14:30:00Z or"
                            + " 2030-05-17T16:30+02:00",
                    e);
        }
    }
}
