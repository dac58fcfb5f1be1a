package dev.huck.service.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class DataTableTest {
    @Test
    void textEscapesInvalidBytesAndInvisibleCharacters() {
        assertEquals("a\\x00\\xff\\xc3", DataTable.text(new byte[] {'a', 0, (byte) 0xff, (byte) 0xc3}, 10));
        String reversing = Character.toString(0x202e);
        assertEquals("é \\xe2\\x80\\xae\\n\\\\", DataTable.text(("é " + reversing + "\n\\").getBytes(UTF_8), 10));
    }

    @Test
    void nameIsCutInTheMiddleAndOnlyACutCellCanBeOpened() {
        DataCell name = DataCell.name(("é".repeat(1_000) + "end").getBytes(UTF_8));
        assertEquals("é".repeat(96) + "…" + "é".repeat(31) + "end (2,003 bytes)", name.shown());
        assertEquals(
                Optional.of(name), new DataTable("Name").row("", List.of(name)).cell(name.digest()));
        assertEquals("", DataCell.value(new byte[1_024]).digest());
        assertEquals("a\\b", DataCell.text("a\\b").shown());
    }

    @Test
    void durationHasItsTwoLargestUnits() {
        assertEquals(
                List.of("0 s", "59 s", "14 min 26 s", "47 h 59 min", "29 days 23 h"),
                LongStream.of(0, 59, 866, 172_799, 2_591_993)
                        .mapToObj(seconds -> DataTable.duration(1_000 * seconds))
                        .toList());
    }

    @Test
    void longTextIsCutBetweenCharacters() {
        assertEquals("éé… (2,000 bytes)", DataTable.text("é".repeat(1_000).getBytes(UTF_8), 5));
    }
}
