package dev.huck.service.http.api;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads and writes JSON as maps, lists, strings, booleans, {@link Numeral}s and {@link Null}. */
final class JsonTree {
    /** The limit of a typed service's arguments. */
    static final int MAX_DEPTH = 128;

    /** A tree takes up to 100 bytes for a value of two bytes, so the length of a body is not enough of a limit. */
    static final int MAX_VALUES = (int) Math.min(1_000_000, Runtime.getRuntime().maxMemory() / 512);

    /** Keeps no table of names, which clients could fill, and leaves the limits to this package. */
    static final JsonFactory FACTORY = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNumberLength(Integer.MAX_VALUE)
                    .maxStringLength(Integer.MAX_VALUE)
                    .maxNameLength(Integer.MAX_VALUE)
                    .build())
            .build();

    /** A number as it was written. */
    record Numeral(String text) {}

    /** JSON that is written as it is. */
    record Raw(String json) {}

    enum Null {
        INSTANCE
    }

    private final JsonParser in;
    private int values;

    private JsonTree(JsonParser in) {
        this.in = in;
    }

    /**
     * Reads one value, and stops as soon as it exceeds a limit.
     *
     * @param outerLevels the levels around the arguments, which do not count for {@link #MAX_DEPTH}
     */
    static Object read(String json, int outerLevels) throws InvalidArgumentException {
        try (JsonParser in = FACTORY.createParser(json)) {
            if (in.nextToken() == null) {
                throw new InvalidArgumentException("has no JSON value");
            }
            Object value = new JsonTree(in).read(-outerLevels);
            if (in.nextToken() != null) {
                throw new InvalidArgumentException("has more than one JSON value");
            }
            return value;
        } catch (JsonProcessingException e) {
            JsonLocation at = e.getLocation();
            throw new InvalidArgumentException("is not valid JSON"
                    + (at == null ? "" : " at line " + at.getLineNr() + ", column " + at.getColumnNr()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Object read(int depth) throws IOException, InvalidArgumentException {
        JsonToken token = in.currentToken();
        if (++values > MAX_VALUES) {
            throw new InvalidArgumentException("is beyond the limit of " + MAX_VALUES + " values in a request");
        } else if (token.isStructStart() && depth >= MAX_DEPTH) {
            throw new InvalidArgumentException("is nested deeper than the limit of " + MAX_DEPTH + " levels");
        }
        return switch (token) {
            case START_OBJECT -> readObject(depth);
            case START_ARRAY -> readArray(depth);
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> new Numeral(in.getText());
            case VALUE_TRUE, VALUE_FALSE -> in.getBooleanValue();
            case VALUE_NULL -> Null.INSTANCE;
            default -> in.getText();
        };
    }

    private Map<String, Object> readObject(int depth) throws IOException, InvalidArgumentException {
        Map<String, Object> object = new LinkedHashMap<>();
        for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
            in.nextToken();
            try {
                if (object.put(name, read(depth + 1)) != null) {
                    throw new InvalidArgumentException("is given twice");
                }
            } catch (InvalidArgumentException e) {
                throw e.in(name);
            }
        }
        return object;
    }

    private List<Object> readArray(int depth) throws IOException, InvalidArgumentException {
        List<Object> array = new ArrayList<>();
        while (in.nextToken() != JsonToken.END_ARRAY) {
            try {
                array.add(read(depth + 1));
            } catch (InvalidArgumentException e) {
                throw e.in(array.size());
            }
        }
        return array;
    }

    /** Returns a mutable object of names and values in turn, which keeps their order. */
    static Map<String, Object> object(Object... namesAndValues) {
        Map<String, Object> object = new LinkedHashMap<>();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            object.put((String) namesAndValues[i], namesAndValues[i + 1]);
        }
        return object;
    }

    /** Returns the JSON of a tree, which may also have {@link Integer}s and {@link Raw} parts. */
    static String write(Object tree, boolean isIndented) {
        StringWriter text = new StringWriter();
        try (JsonGenerator out = FACTORY.createGenerator(text)) {
            write(tree, isIndented ? out.useDefaultPrettyPrinter() : out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.toString();
    }

    private static void write(@Nullable Object tree, JsonGenerator out) throws IOException {
        if (tree instanceof Map<?, ?> object) {
            out.writeStartObject();
            for (Map.Entry<?, ?> each : object.entrySet()) {
                out.writeFieldName(String.valueOf(each.getKey()));
                write(each.getValue(), out);
            }
            out.writeEndObject();
        } else if (tree instanceof List<?> array) {
            out.writeStartArray();
            for (Object each : array) {
                write(each, out);
            }
            out.writeEndArray();
        } else if (tree instanceof Numeral number) {
            out.writeNumber(number.text());
        } else if (tree instanceof Raw raw) {
            out.writeRawValue(raw.json());
        } else {
            out.writeObject(tree == Null.INSTANCE ? null : tree);
        }
    }
}
