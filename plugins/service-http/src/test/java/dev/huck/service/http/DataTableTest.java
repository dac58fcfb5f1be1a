package dev.huck.service.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class DataTableTest {
    @Test
    void textEscapesInvalidBytesAndInvisibleCharacters() {
        assertEquals("a\\x00\\xff\\xc3", DataTable.text(new byte[] {'a', 0, (byte) 0xff, (byte) 0xc3}, 10));
        String reversing = Character.toString(0x202e);
        assertEquals("é \\xe2\\x80\\xae\\n\\\\", DataTable.text(("é " + reversing + "\n\\").getBytes(UTF_8), 10));
    }

    @Test
    void longTextIsCutBetweenCharacters() {
        assertEquals("éé… (2,000 bytes)", DataTable.text("é".repeat(1_000).getBytes(UTF_8), 5));
    }
}
