package dev.huck.service.http;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** One page of a {@link DataBrowser}'s data. The status page shows every cell as plain text. Not thread-safe. */
public final class DataTable {
    /** The number of rows that a page should have. */
    public static final int PAGE_ROWS = 50;

    /** The number of bytes of a name or value that a row among many should show. */
    public static final int CELL_BYTES = 256;

    /** The number of bytes that a single value should show. */
    public static final int VALUE_BYTES = 8 << 10;

    private final List<String> columns;
    private final List<Row> rows = new ArrayList<>();
    private String note = "";
    private String range = "";
    private String next = "";
    private Optional<Progress> progress = Optional.empty();

    private record Row(String item, String filter, String view, List<DataCell> cells) {}

    private record Progress(long examined, long total) {}

    /**
     * Creates a table without rows.
     *
     * @param columns the headings of the columns
     */
    public DataTable(String... columns) {
        this.columns = List.of(columns);
    }

    /**
     * Adds a row.
     *
     * @param item what {@link DataBrowser#open} receives if the user opens the row; empty if the row can't be opened
     * @param cells the text for each column
     * @return this table
     */
    public DataTable row(String item, String... cells) {
        return row(item, Arrays.stream(cells).map(DataCell::uncut).toList());
    }

    /**
     * Adds a row whose long values are cut, and can be opened.
     *
     * @param item what {@link DataBrowser#open} receives if the user opens the row; empty if the row can't be opened
     * @param cells the whole value for each column
     * @return this table
     */
    public DataTable row(String item, List<DataCell> cells) {
        rows.add(new Row(item, "", "", List.copyOf(cells)));
        return this;
    }

    /**
     * Adds a row that leads to another list of the same view, as a directory does.
     *
     * @param filter what {@link DataBrowser#list} receives if the user clicks the row; not empty
     * @param cells the text for each column
     * @return this table
     */
    public DataTable directory(String filter, String... cells) {
        return directory(filter, Arrays.stream(cells).map(DataCell::uncut).toList());
    }

    /**
     * Adds a directory whose long values are cut, and can be opened.
     *
     * @param filter what {@link DataBrowser#list} receives if the user clicks the row; not empty
     * @param cells the whole value for each column
     * @return this table
     */
    public DataTable directory(String filter, List<DataCell> cells) {
        rows.add(new Row("", filter, "", List.copyOf(cells)));
        return this;
    }

    /**
     * Adds a row that leads to another view.
     *
     * @param view the id of that view
     * @param cells the text for each column
     * @return this table
     */
    public DataTable link(String view, String... cells) {
        rows.add(new Row("", "", view, Arrays.stream(cells).map(DataCell::uncut).toList()));
        return this;
    }

    /**
     * Sets a sentence that is shown above the table.
     *
     * @param text the sentence
     * @return this table
     */
    public DataTable note(String text) {
        note = text;
        return this;
    }

    /**
     * Says that another page follows.
     *
     * @param cursor what the browser passes to get that page; empty if this page is the last
     * @return this table
     */
    public DataTable next(String cursor) {
        next = cursor;
        return this;
    }

    /**
     * Says that a search has neither filled this page nor ended. The status page shows the progress, asks for the rest at
     * once, and appends its rows. So a request can stop after some milliseconds of work.
     *
     * @param cursor what the browser passes to continue; not empty
     * @param examined the number of rows that this request has examined
     * @param total the number of rows that the whole search examines; 0 if that is unknown
     * @return this table
     */
    public DataTable searching(String cursor, long examined, long total) {
        progress = Optional.of(new Progress(examined, total));
        return next(cursor);
    }

    /**
     * Returns one page of a single value, with up to {@link #VALUE_BYTES} bytes. No character is split between pages.
     *
     * @param value the whole value
     * @param cursor the previous page's cursor; empty for the first page
     * @return the page
     */
    public static DataTable value(byte[] value, String cursor) {
        return DataCell.value(value).page(cursor);
    }

    /**
     * Returns one page of a value that is too large to be read whole. The next page's cursor is its offset.
     *
     * @param part the bytes from the offset on: more than {@link #VALUE_BYTES}, or all that are left
     * @param offset the position of the part in the value
     * @param length the length of the whole value
     * @return the page
     */
    public static DataTable value(byte[] part, long offset, long length) {
        return DataCell.value(part).page(0, offset, length);
    }

    /**
     * Formats a duration with its two largest units, such as {@code 14 min 26 s} or {@code 29 days 23 h}.
     *
     * @param millis the duration, which is rounded to seconds
     * @return the text
     */
    public static String duration(long millis) {
        long seconds = Math.round(millis / 1000.0);
        long minutes = seconds / 60;
        long hours = minutes / 60;
        if (hours >= 48) {
            return String.format(Locale.ROOT, "%,d days %d h", hours / 24, hours % 24);
        }
        if (hours > 0) {
            return hours + " h " + minutes % 60 + " min";
        }
        return minutes > 0 ? minutes + " min " + seconds % 60 + " s" : seconds + " s";
    }

    String nextCursor() {
        return next;
    }

    void range(String sentence) {
        range = sentence;
    }

    /** Finds a cell that is cut. */
    Optional<DataCell> cell(String digest) {
        return rows.stream()
                .flatMap(row -> row.cells().stream())
                .filter(cell -> cell.digest().equals(digest))
                .findFirst();
    }

    /**
     * Converts stored bytes to the text of a cell. Bytes that are not UTF-8, and invisible characters such as those
     * that reverse the direction of text, become escapes such as {@code \x00}. A backslash is doubled.
     *
     * @param bytes a name or value
     * @param maxBytes the number of bytes to show; a longer value ends with an ellipsis and its length
     * @return the text
     */
    public static String text(byte[] bytes, int maxBytes) {
        boolean isCut = bytes.length > maxBytes;
        ByteBuffer in = ByteBuffer.wrap(bytes, 0, Math.min(bytes.length, maxBytes));
        CharBuffer decoded = CharBuffer.allocate(in.remaining());
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        StringBuilder text = new StringBuilder();
        CoderResult result;
        do {
            result = decoder.decode(in, decoded.clear(), !isCut);
            decoded.flip().codePoints().forEach(each -> append(text, each));
            for (int i = 0; result.isError() && i < result.length(); i++) {
                appendByte(text, in.get());
            }
        } while (result.isError());
        return isCut ? text + String.format(Locale.ROOT, "… (%,d bytes)", bytes.length) : text.toString();
    }

    private static void append(StringBuilder text, int character) {
        int special = "\\\n\r\t".indexOf(character);
        int type = Character.getType(character);
        if (special >= 0) {
            text.append('\\').append("\\nrt".charAt(special));
        } else if (type == Character.CONTROL
                || type == Character.FORMAT
                || (Character.isSpaceChar(character) && character != ' ')) {
            for (byte each : Character.toString(character).getBytes(StandardCharsets.UTF_8)) {
                appendByte(text, each);
            }
        } else {
            text.appendCodePoint(character);
        }
    }

    private static void appendByte(StringBuilder text, byte value) {
        text.append("\\x").append(Character.forDigit((value >> 4) & 15, 16));
        text.append(Character.forDigit(value & 15, 16));
    }

    void write(JsonGenerator json) throws IOException {
        json.writeStringField("note", (note + " " + range).strip());
        json.writeStringField("next", next);
        if (progress.isPresent()) {
            json.writeNumberField("examined", progress.get().examined());
            json.writeNumberField("total", progress.get().total());
        }
        writeStrings(json, "columns", columns);
        json.writeArrayFieldStart("rows");
        for (Row row : rows) {
            json.writeStartObject();
            json.writeStringField("item", row.item());
            writeStrings(
                    json, "cells", row.cells().stream().map(DataCell::shown).toList());
            List<String> digests = row.cells().stream().map(DataCell::digest).toList();
            if (!digests.stream().allMatch(String::isEmpty)) {
                writeStrings(json, "digests", digests);
            }
            if (!row.view().isEmpty()) {
                json.writeStringField("view", row.view());
            }
            if (!row.filter().isEmpty()) {
                json.writeStringField("filter", row.filter());
            }
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    private static void writeStrings(JsonGenerator json, String name, List<String> values) throws IOException {
        json.writeFieldName(name);
        json.writeArray(values.toArray(String[]::new), 0, values.size());
    }
}
