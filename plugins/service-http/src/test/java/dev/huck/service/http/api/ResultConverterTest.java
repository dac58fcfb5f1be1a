package dev.huck.service.http.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.huck.service.http.api.ValueType.Declared;
import dev.huck.service.http.api.ValueType.ListOf;
import dev.huck.service.http.api.ValueType.MapOf;
import dev.huck.service.http.api.ValueType.OrNull;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class ResultConverterTest {
    private static final List<String> TEXTS = List.of("", "7", "ü€😀", "\\\"1\\\\", "\\ud800", "x".repeat(40_000));
    private static final Declared TREE = new Declared(Declared.Kind.RECORD, "Tree");

    static {
        TREE.add("lông", "lông", OrNull.of(ScalarType.LONG), true);
        TREE.add("int", "int", ScalarType.INT, true);
        TREE.add("text", "text", ScalarType.STRING, true);
        TREE.add("prices", "prices", new MapOf(ScalarType.STRING, ScalarType.BIG_DECIMAL), true);
        TREE.add("children", "children", new ListOf(TREE), true);
    }

    /** Returns JSON with a '~' on each side of the numbers that need quotes. */
    private static String tree(SplittableRandom random, int depth) {
        String space = random.nextInt(4) == 0 ? " " : "";
        String text = TEXTS.get(random.nextInt(TEXTS.size()));
        return "{\"lông\":" + space + (random.nextInt(9) == 0 ? "null" : "~" + random.nextLong() + "~") + space
                + ",\"int\":" + random.nextInt() + ",\"text\":\"" + text + "\",\"prices\":{\"@type\":~0~,\""
                + text.replace("\\u", "u")
                + "\":~-1.50E+7~},\"unknown\":[1,0.5,~9007199254740993~,true],\"children\":["
                + (depth == 0 ? "" : tree(random, depth - 1) + "," + space + tree(random, random.nextInt(depth)))
                + "]}";
    }

    @Test
    void onlyExactNumbersGetQuotes() throws IOException {
        for (int seed = 0; seed < 100; seed++) {
            String json = tree(new SplittableRandom(seed), seed % 4);
            byte[] reply = json.replace("~", "").getBytes(StandardCharsets.UTF_8);
            assertEquals(json.replace('~', '"'), ResultConverter.toJson(TREE, reply), "seed " + seed);
        }
    }

    @Test
    void valueEndsWhereTheTextGoesOn() throws IOException {
        assertEquals(
                "\"-5\"",
                ResultConverter.convertFirst(ScalarType.LONG, "-5", true).json());
        assertEquals(
                "\"a b\"",
                ResultConverter.convertFirst(ScalarType.CHARS, "\"a b\"", true).json());
        assertEquals(
                new ResultConverter.Converted("{}", 14),
                ResultConverter.convertFirst(null, " {\"@type\":\"A\"} {", false));
        assertEquals(
                "{\"a\":{\"@type\":\"B\"}}",
                ResultConverter.convertFirst(null, "{\"@type\":\"A\",\"a\":{\"@type\":\"B\"}} why", false)
                        .json());
        for (String cut : List.of("", "[1", "{\"a\":", "{\"@type\":", "\"a")) {
            assertThrows(IOException.class, () -> ResultConverter.convertFirst(null, cut, true), cut);
        }
    }
}
