package dev.huck.example.clone.command.key;

import dev.huck.example.clone.command.support.KeyPattern;
import dev.huck.example.clone.store.StoredValue;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The parsed arguments of {@code SCAN}, {@code HSCAN}, {@code SSCAN} or {@code ZSCAN}.
 *
 * @param cursor the position at which the scan resumes; 0 to start a scan
 * @param pattern the pattern that keys, fields or members must match
 * @param count the number of keys or elements to examine
 * @param type the data type that keys must have; null for any type
 * @param omitsValues whether {@code HSCAN} returns only the fields
 */
record ScanOptions(
        long cursor,
        KeyPattern pattern,
        long count,
        @Nullable String type,
        boolean omitsValues) {
    private static final Pattern CURSOR = Pattern.compile("|[+-]?\\d+");

    static ScanOptions of(Command scan, int at) {
        return of(scan, at, false);
    }

    /**
     * Parses the arguments of a scan command.
     *
     * @param at the index of the cursor argument
     * @param allowsNoValues whether {@code NOVALUES} is a valid option
     */
    static ScanOptions of(Command scan, int at, boolean allowsNoValues) {
        long cursor = cursor(scan, at);
        KeyPattern pattern = new KeyPattern(new byte[] {'*'});
        long count = 10;
        String type = null;
        boolean omitsValues = false;
        for (int i = at + 1; i < scan.count(); i += scan.is(i, "novalues") ? 1 : 2) {
            boolean hasValue = i + 1 < scan.count();
            if (hasValue && scan.is(i, "match")) {
                pattern = new KeyPattern(scan.bytes(i + 1));
            } else if (hasValue && at == 0 && scan.is(i, "type")) {
                type = scan.string(i + 1);
            } else if (hasValue && scan.is(i, "count") && scan.integer(i + 1) > 0) {
                count = scan.integer(i + 1);
            } else if (allowsNoValues && scan.is(i, "novalues")) {
                omitsValues = true;
            } else {
                throw CommandException.syntax();
            }
        }
        return new ScanOptions(cursor, pattern, count, type, omitsValues);
    }

    /** Parses a cursor as C's {@code strtoul} does. A number that is not a known cursor restarts the scan. */
    static long cursor(Command scan, int at) {
        String text = scan.string(at);
        try {
            if (CURSOR.matcher(text).matches()) {
                return text.isEmpty() ? 0 : Long.parseUnsignedLong(text.replaceFirst("^-", ""));
            }
        } catch (NumberFormatException e) {
            // The cursor does not fit into 64 bits.
        }
        throw new CommandException("ERR invalid cursor");
    }

    /** Returns a copy of these options that scans the whole collection in one page. */
    ScanOptions withoutPaging() {
        return new ScanOptions(0, pattern, Long.MAX_VALUE, type, omitsValues);
    }

    ScanOptions withUnescapedPrefix() {
        return new ScanOptions(cursor, pattern.withUnescapedPrefix(), count, type, omitsValues);
    }

    boolean allows(StoredValue.DataType kind) {
        return type == null || type.equalsIgnoreCase(kind.typeName);
    }
}
