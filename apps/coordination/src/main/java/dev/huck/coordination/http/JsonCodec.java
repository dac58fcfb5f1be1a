package dev.huck.coordination.http;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Parses and writes the small JSON documents of the HTTP endpoints. */
final class JsonCodec {
    private static final JsonFactory FACTORY = new JsonFactory();

    private JsonCodec() {}

    /** JSON text that is embedded in another document unchanged. */
    record RawJson(String text) {}

    /** Serializes maps, lists, strings, numbers, booleans, nulls and {@link RawJson} values as JSON on one line. */
    static String text(@Nullable Object value) {
        StringWriter text = new StringWriter();
        try (JsonGenerator out = FACTORY.createGenerator(text)) {
            write(out, value);
        } catch (IOException e) {
            throw new UncheckedIOException(e); // a StringWriter does not fail
        }
        return text.toString();
    }

    private static void write(JsonGenerator out, @Nullable Object value) throws IOException {
        if (value instanceof Map<?, ?> map) {
            out.writeStartObject();
            for (Map.Entry<?, ?> each : map.entrySet()) {
                out.writeFieldName(String.valueOf(each.getKey()));
                write(out, each.getValue());
            }
            out.writeEndObject();
        } else if (value instanceof List<?> list) {
            out.writeStartArray();
            for (Object each : list) {
                write(out, each);
            }
            out.writeEndArray();
        } else if (value instanceof RawJson json) {
            out.writeRawValue(json.text());
        } else if (value instanceof Number number) {
            out.writeNumber(number.longValue());
        } else if (value instanceof Boolean bool) {
            out.writeBoolean(bool);
        } else if (value == null) {
            out.writeNull();
        } else {
            out.writeString(value.toString());
        }
    }

    /** Reformats JSON onto one line; returns null if the bytes are not valid JSON. */
    static @Nullable RawJson embedded(byte[] json) {
        StringWriter text = new StringWriter(json.length);
        try (JsonParser in = FACTORY.createParser(json);
                JsonGenerator out = FACTORY.createGenerator(text)) {
            if (in.nextToken() == null) {
                return null;
            }
            out.copyCurrentStructureExact(in); // numbers keep all their digits
            if (in.nextToken() != null) {
                return null;
            }
        } catch (IOException e) {
            return null;
        }
        return new RawJson(text.toString());
    }

    /**
     * Returns the fields of a JSON object that {@link #field} has accepted. Numbers and booleans are returned as
     * strings, and nested objects and arrays as their opening bracket only.
     */
    static Map<String, List<String>> fields(byte[] json) {
        Map<String, List<String>> all = new LinkedHashMap<>();
        try (JsonParser in = FACTORY.createParser(json)) {
            in.nextToken();
            while (in.nextToken() == JsonToken.FIELD_NAME) {
                List<String> values = all.computeIfAbsent(in.currentName(), name -> new ArrayList<>());
                in.nextToken();
                values.add(in.getText());
                in.skipChildren();
            }
        } catch (IOException e) {
            throw new IllegalArgumentException("the body is not valid JSON", e);
        }
        return all;
    }

    /**
     * Returns a string field of a JSON object; null if the bytes are not a JSON object or have no such string field.
     */
    static @Nullable String field(byte[] json, String name) {
        String found = null;
        try (JsonParser in = FACTORY.createParser(json)) {
            if (in.nextToken() != JsonToken.START_OBJECT) {
                return null;
            }
            while (in.nextToken() == JsonToken.FIELD_NAME) {
                boolean isWantedField = in.currentName().equals(name);
                if (in.nextToken() == JsonToken.VALUE_STRING && isWantedField) {
                    found = in.getText();
                }
                in.skipChildren();
            }
            return in.currentToken() == JsonToken.END_OBJECT && in.nextToken() == null ? found : null;
        } catch (IOException e) {
            return null;
        }
    }
}
