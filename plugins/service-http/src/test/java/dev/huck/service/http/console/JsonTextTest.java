package dev.huck.service.http.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class JsonTextTest {
    private static final List<String> PIECES = List.of(
            "a", "n", "u", "D83D", "\\", "\"", "\n", "\0", "\u202e", "\u00a0", "😀", "\ud83d", "$1", "{", "]", ",", ":",
            " ", "é");

    private final ObjectMapper json = new ObjectMapper();
    private final Random random = new Random(1);

    private String randomText() {
        StringBuilder text = new StringBuilder("k");
        random.ints(random.nextInt(8), 0, PIECES.size()).forEach(i -> text.append(PIECES.get(i)));
        return text.toString();
    }

    private String write(Object value) throws IOException {
        return new String(json.writeValueAsBytes(value), StandardCharsets.UTF_8);
    }

    @Test
    void cellsShowTextWithoutQuotesAndWithoutInvisibleCharacters() throws IOException {
        assertEquals("say \"hi\" 😀\\n\\u202E C:\\\\", JsonText.toCell(write("say \"hi\" 😀\n\u202e C:\\")));
        assertEquals("", JsonText.toCell("null"));
        assertEquals("\"\"", JsonText.toCell("\"\""));
        assertEquals("cut…", JsonText.toCell("\"cut…"));
    }

    @Test
    void keyThatIsCopiedFromACellIsFound() throws IOException {
        for (int i = 0; i < 5_000; i++) {
            String key = randomText();
            assertEquals(key, JsonText.toPrefix(JsonText.toCell(write(key))));
        }
        assertEquals("user:", JsonText.toPrefix("user:*"));
        assertEquals("C:\\dir", JsonText.toPrefix("C:\\dir"));
    }

    @Test
    void indentedJsonHasTheSameValue() throws IOException {
        assertEquals("{\n  \"a\": [\n    1.10,\n    {}\n  ]\n}", JsonText.indent("{\"a\": [1.10,{}]}"));
        for (int i = 0; i < 2_000; i++) {
            String value =
                    write(Map.of("list", List.of(randomText(), List.of(), Long.MIN_VALUE), "text", randomText()));
            String shown = JsonText.readable(JsonText.indent(value));
            assertEquals(json.readTree(value), json.readTree(shown));
            assertTrue(shown.indexOf('\u202e') < 0, shown);
        }
    }
}
