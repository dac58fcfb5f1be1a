package dev.huck.service.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Base64;
import java.util.Locale;

/**
 * A cell of a {@link DataTable} that has a whole value. The table shows a part of a long value, and the user can open the
 * rest. The arrays are not copied.
 */
public final class DataCell {
    private static final int VALUE_BYTES = 1 << 10;
    private static final int PREVIEW_BYTES = 80;
    private static final int NAME_END_BYTES = 64;
    private static final int DIGEST_BYTES = 18;

    private final byte[] bytes;
    private final boolean isEscaped;
    private final int maxBytes;

    /** How many of the shown bytes come from the end of a value that is cut. */
    private final int endBytes;

    private DataCell(byte[] bytes, boolean isEscaped, int maxBytes, int endBytes) {
        this.bytes = bytes;
        this.isEscaped = isEscaped;
        this.maxBytes = maxBytes;
        this.endBytes = endBytes;
    }

    /**
     * Returns a cell with text that is shown as it is, such as a number or JSON, and cut after 1,024 bytes.
     *
     * @param text the whole text
     * @return the cell
     */
    public static DataCell text(String text) {
        return new DataCell(text.getBytes(UTF_8), false, VALUE_BYTES, 0);
    }

    /**
     * Returns a cell with stored bytes, which are escaped as by {@link DataTable#text}, and cut after 1,024 bytes.
     *
     * @param bytes the whole value
     * @return the cell
     */
    public static DataCell value(byte[] bytes) {
        return new DataCell(bytes, true, VALUE_BYTES, 0);
    }

    /**
     * Returns a cell like {@link #value} that is cut after 80 bytes, for a table with many columns.
     *
     * @param bytes the whole value
     * @return the cell
     */
    public static DataCell preview(byte[] bytes) {
        return new DataCell(bytes, true, PREVIEW_BYTES, 0);
    }

    /**
     * Returns a cell like {@link #value} that omits the middle of more than {@link DataTable#CELL_BYTES} bytes, because
     * names often differ only at their ends.
     *
     * @param bytes the whole name
     * @return the cell
     */
    public static DataCell name(byte[] bytes) {
        return new DataCell(bytes, true, DataTable.CELL_BYTES, NAME_END_BYTES);
    }

    static DataCell uncut(String text) {
        return new DataCell(text.getBytes(UTF_8), false, Integer.MAX_VALUE, 0);
    }

    /**
     * Returns a short name for a value, from which the value can be recognised.
     *
     * @param bytes the value
     * @return a part of the value's SHA-256 hash, in the Base64 of URLs
     */
    public static String digest(byte[] bytes) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(bytes);
            return Base64.getUrlEncoder().encodeToString(Arrays.copyOf(hash, DIGEST_BYTES));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    /** Returns the name by which the page asks for the whole value; empty if the table shows all of it. */
    String digest() {
        return bytes.length > maxBytes ? digest(bytes) : "";
    }

    /** Returns the text that the table shows. */
    String shown() {
        if (bytes.length <= maxBytes) {
            return format(0, bytes.length);
        }
        String start = format(0, characterStart(bytes, maxBytes - endBytes));
        String end = format(characterStart(bytes, bytes.length - endBytes), bytes.length);
        return String.format(Locale.ROOT, "%s…%s (%,d bytes)", start, end, bytes.length);
    }

    /** Returns one page of the whole value. */
    DataTable page(String cursor) {
        int from = Math.min(bytes.length, cursor.isEmpty() ? 0 : Integer.parseInt(cursor));
        if (from < 0) {
            throw new IllegalArgumentException("a negative offset");
        }
        return page(from, from, bytes.length);
    }

    /**
     * Returns the page that begins at an index of this cell's bytes.
     *
     * @param offset the position of that byte in the whole value
     * @param length the length of the whole value
     */
    DataTable page(int from, long offset, long length) {
        int end = characterStart(bytes, (int) Math.min(bytes.length, (long) from + DataTable.VALUE_BYTES));
        long next = offset + end - from;
        DataTable table = new DataTable("Value").row("", format(from, end));
        if (offset > 0 || next < length) {
            table.range(String.format(Locale.ROOT, "Bytes %,d to %,d of %,d.", offset + 1, next, length));
        }
        return table.next(next < length && end > from ? Long.toString(next) : "");
    }

    private String format(int from, int end) {
        return isEscaped
                ? DataTable.text(Arrays.copyOfRange(bytes, from, end), Integer.MAX_VALUE)
                : new String(bytes, from, end - from, UTF_8);
    }

    /** Moves an index back to the first byte of its UTF-8 character. In other data, the index stays. */
    private static int characterStart(byte[] bytes, int index) {
        int start = index;
        while (start < bytes.length && start > Math.max(0, index - 3) && (bytes[start] & 0xc0) == 0x80) {
            start--;
        }
        return start < index && (bytes[start] & 0xc0) == 0xc0 ? start : index;
    }
}
