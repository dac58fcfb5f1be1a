package dev.huck.coordination.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.coordination.watch.ReplyFields;
import dev.huck.raft.api.Result;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TansuJsonDocumentsTest {
    private static Result text(String text) {
        return new Result.Bulk(text.getBytes(StandardCharsets.ISO_8859_1));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "text/plain | 7 | \"value\":\"7\"",
                "application/json | { \"a\" : [1, 2.50] } | \"value\":{\"a\":[1,2.50]}",
                "application/problem+json; charset=utf-8 | [] | \"value\":[]",
                "application/json | {\"a\": | \"value\":\"{\\\"a\\\":\"",
                "application/json | 1 2 | \"value\":\"1 2\"",
                "text/html | <img onerror=\"x\"> | \"value\":\"<img onerror=\\\"x\\\">\"",
                "image/png | \u0089PNG | \"value_encoding\":\"base64\",\"value\":\"iVBORw==\"",
            })
    void valuesAreEncodedAsJsonStringOrBase64(String type, String value, String shown) {
        ReplyFields node = new ReplyFields(
                Map.of("value", text(value), "type", text(type), "kind", text("blob"), "parent", text("/")), text(""));
        String json = JsonCodec.text(TansuJsonDocuments.of(node));
        assertTrue(json.startsWith("{" + shown + ",\"metadata\""), json);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{\"value\": \"a\"} | a",
                "{\"x\": {\"value\": \"b\"}, \"value\": \"a\"} | a",
                "{\"value\": \"a\" | ",
                "{\"value\": 1} | ",
                "\"value\" | ",
                "{\"value\": \"a\"} x | ",
            })
    void fieldIsReadOnlyFromCompleteJsonObject(String json, String value) {
        assertEquals(value, JsonCodec.field(json.getBytes(StandardCharsets.UTF_8), "value"));
    }

    @Test
    void emptyBodyIsNotValidJson() {
        assertNull(JsonCodec.embedded(new byte[0]));
        assertNull(JsonCodec.field(new byte[0], "value"));
    }
}
