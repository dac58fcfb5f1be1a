package dev.huck.json;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Saves a class with tables as the JSON of the program before it, in which each {@linkplain Table#from table from a map} is that map. */
final class FormerJsonState {
    private final JsonStateCodec codec;
    private final TableFields fields;

    /** @param codec ignores tables and indexes */
    FormerJsonState(JsonStateCodec codec, TableFields fields) {
        this.codec = codec;
        this.fields = fields;
    }

    JsonStateCodec codec() {
        return codec;
    }

    byte[] write() throws IOException {
        byte[] others = codec.capture().toByteArray();
        // The restore hints follow on a line of their own.
        int end = 0;
        while (end < others.length && others[end] != '\n') {
            end++;
        }
        ByteArrayOutputStream json = new ByteArrayOutputStream();
        json.write(others, 0, end - 1);
        for (var each : fields.tables().entrySet()) {
            Map<?, ?> map = each.getValue().formerMap();
            if (map != null) {
                json.write(((json.size() > 1 ? ",\"" : "\"") + each.getKey().name() + "\":")
                        .getBytes(StandardCharsets.UTF_8));
                json.write(codec.writeValue(map, mapTypeOf(each.getKey(), Map.class)));
            }
        }
        json.write(others, end - 1, others.length - end + 1);
        return json.toByteArray();
    }

    static JavaType mapTypeOf(StateField table, Class<?> mapClass) {
        return ValueCodec.JSON
                .getTypeFactory()
                .constructParametricType(
                        mapClass, table.type().getKeyType(), table.type().getContentType());
    }

    void restore(byte[] json) throws IOException {
        ByteArrayOutputStream others = new ByteArrayOutputStream();
        List<String> maps = new ArrayList<>();
        try (JsonParser in = codec.createParser(json)) {
            in.nextToken();
            others.write('{');
            while (in.nextToken() == JsonToken.FIELD_NAME) {
                String name = in.currentName();
                int start = (int) in.currentTokenLocation().getByteOffset();
                in.nextToken();
                if (restoreMap(name, in)) {
                    maps.add("/" + name);
                } else {
                    in.skipChildren().finishToken();
                    others.write(others.size() > 1 ? new byte[] {','} : new byte[0]);
                    others.write(json, start, (int) in.currentLocation().getByteOffset() - start);
                }
            }
            others.write('}');
            if (in.nextToken() != null) {
                ObjectNode hints = in.readValueAsTree();
                // A row is a copy anyway, so nothing is lost if it no longer shares an object.
                hints.properties()
                        .removeIf(hint -> isWithin(hint.getKey(), maps)
                                || isWithin(hint.getValue().path("sameAs").asText(), maps));
                others.write(("\n" + hints).getBytes(StandardCharsets.UTF_8));
            }
        }
        if (JsonStateCodec.isWhole(json)) {
            others.write(JsonStateCodec.WHOLE_MARKER);
        }
        codec.restore(others.toByteArray());
    }

    private static boolean isWithin(String pointer, List<String> fields) {
        return fields.stream().anyMatch(field -> pointer.equals(field) || pointer.startsWith(field + "/"));
    }

    /** Returns false, and reads nothing, if the field is no table. */
    private boolean restoreMap(String name, JsonParser in) throws IOException {
        for (var each : fields.tables().entrySet()) {
            if (each.getKey().name().equals(name)
                    || each.getKey().field().getName().equals(name)) {
                Map<?, ?> map = each.getValue().formerMap();
                if (map == null) {
                    throw new IOException(
                            "the snapshot has a map in the field " + name + ": create that table with Table.from");
                }
                CollectionKind.refill(
                        map,
                        Objects.requireNonNullElse(
                                in.getCodec().<Map<?, ?>>readValue(in, mapTypeOf(each.getKey(), LinkedHashMap.class)),
                                Map.of()));
                return true;
            }
        }
        return false;
    }
}
