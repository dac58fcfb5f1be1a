package dev.huck.json;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.huck.json.ServiceSchema.Kind;
import dev.huck.json.ServiceSchema.Part;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Interprets the bytes of {@link BinaryCodecs} by a program's schema, without that program's classes.
 *
 * @param version the version in use, whose later additions the bytes lack
 */
record RowLayout(ServiceSchema schema, int version, boolean isKey) {
    private static final Set<String> INTEGERS = Set.of("byte", "short", "int", "Byte", "Short", "Integer");

    /** Returns a text that is equal for two types if one's codec reads the other's bytes as the same values. */
    String describe(String typeKey) {
        return describe(typeKey, new ArrayList<>());
    }

    private String describe(String typeKey, List<String> enclosing) {
        ServiceSchema.Type type = schema.type(typeKey);
        if (type.kind() == Kind.SCALAR) {
            return !INTEGERS.contains(type.name()) ? type.name() : isPrimitive(type) ? "long" : "Long";
        } else if (isBytes(type)) {
            return "bytes";
        } else if (enclosing.contains(typeKey)) {
            return "^" + enclosing.indexOf(typeKey);
        }
        enclosing.add(typeKey);
        String parts = numberedParts(type).stream()
                .map(part -> part.name() + ":" + describe(part.type(), enclosing))
                .collect(Collectors.joining(",", type.kind() + "(", ")"));
        enclosing.remove(typeKey);
        return parts;
    }

    private static boolean isPrimitive(ServiceSchema.Type type) {
        return type.kind() == Kind.SCALAR && Character.isLowerCase(type.name().charAt(0));
    }

    private static boolean isBytes(ServiceSchema.Type type) {
        return type.kind() == Kind.ARRAY && type.name().equals("byte[]");
    }

    private List<Part> numberedParts(ServiceSchema.Type type) {
        Comparator<Part> order = Comparator.comparingInt(Part::since);
        return type.parts().stream()
                .filter(part -> part.since() <= version)
                .sorted(type.kind() == Kind.RECORD && !isKey ? order.thenComparing(Part::name) : order)
                .toList();
    }

    /**
     * Returns a value in the JSON of an argument.
     *
     * @param isField whether the value is that of a field, which may be null
     */
    byte[] toJson(String typeKey, byte[] value, boolean isField) throws IOException {
        ByteArrayOutputStream json = new ByteArrayOutputStream();
        try (JsonGenerator out = ValueCodec.JSON.createGenerator(json)) {
            if (isField) {
                copyPart(typeKey, new ByteReader(value), out);
            } else {
                copy(schema.type(typeKey), new ByteReader(value), out);
            }
        }
        return json.toByteArray();
    }

    /** Like {@link #toJson}, for each component of a row that is a record, by its name. */
    Map<String, byte[]> componentsToJson(String typeKey, byte[] row) throws IOException {
        Map<String, byte[]> components = new HashMap<>();
        ByteReader in = new ByteReader(row);
        int left = in.readInt();
        for (Part part : numberedParts(schema.type(typeKey))) {
            ByteArrayOutputStream json = new ByteArrayOutputStream();
            try (JsonGenerator out = ValueCodec.JSON.createGenerator(json)) {
                if (left-- > 0) {
                    copyPart(part.type(), in, out);
                } else {
                    out.writeObject(unusedValue(schema.type(part.type())));
                }
            }
            components.put(part.name(), json.toByteArray());
        }
        return components;
    }

    /** Returns the value of a component that a row leaves out at its end. */
    private static @Nullable Object unusedValue(ServiceSchema.Type type) {
        if (!isPrimitive(type) || type.name().equals("char")) {
            return null;
        }
        return type.name().equals("boolean") ? (Object) false : 0;
    }

    private void copyPart(String typeKey, ByteReader in, JsonGenerator out) throws IOException {
        ServiceSchema.Type type = schema.type(typeKey);
        if (isPrimitive(type) || type.kind() == Kind.OPTIONAL || in.readByte() != 0) {
            copy(type, in, out);
        } else {
            out.writeNull();
        }
    }

    private void copy(ServiceSchema.Type type, ByteReader in, JsonGenerator out) throws IOException {
        List<Part> parts = numberedParts(type);
        switch (type.kind()) {
            case SCALAR, ENUM -> out.writeObject(readScalar(type, in));
            case OPTIONAL -> copyPart(parts.get(0).type(), in, out);
            case ARRAY, COLLECTION, LIST, SET -> copyElements(type, in, out);
            case MAP -> {
                out.writeStartObject();
                for (int left = in.readInt(); left > 0; left--) {
                    Object key = readScalar(schema.type(parts.get(0).type()), in);
                    out.writeFieldName(ValueCodec.JSON.valueToTree(key).asText());
                    copyPart(parts.get(1).type(), in, out);
                }
                out.writeEndObject();
            }
            case RECORD, EXCEPTION -> {
                out.writeStartObject();
                copyComponents(type, in, out);
            }
            case SEALED -> copySubclass(parts.get(in.readInt()), in, out);
        }
    }

    private Object readScalar(ServiceSchema.Type type, ByteReader in) {
        if (type.kind() == Kind.ENUM) {
            return numberedParts(type).get(in.readInt()).name();
        }
        // Another program may have had a wider integer.
        String name = INTEGERS.contains(type.name()) ? "long" : type.name();
        return Objects.requireNonNull(
                Objects.requireNonNull(ScalarCodecs.find(name, isKey)).read(in));
    }

    private void copyElements(ServiceSchema.Type type, ByteReader in, JsonGenerator out) throws IOException {
        if (isBytes(type)) {
            out.writeBinary(in.readArray());
            return;
        }
        out.writeStartArray();
        for (int left = in.readInt(); left > 0; left--) {
            copyPart(type.parts().get(0).type(), in, out);
        }
        out.writeEndArray();
    }

    /** Also ends the object. */
    private void copyComponents(ServiceSchema.Type type, ByteReader in, JsonGenerator out) throws IOException {
        List<Part> parts = numberedParts(type);
        int count = isKey ? parts.size() : in.readInt();
        for (int i = 0; i < parts.size(); i++) {
            ServiceSchema.Type component = schema.type(parts.get(i).type());
            if (i < count) {
                out.writeFieldName(parts.get(i).name());
                copyPart(parts.get(i).type(), in, out);
            } else if (unusedValue(component) != null) {
                out.writeObjectField(parts.get(i).name(), unusedValue(component));
            }
        }
        out.writeEndObject();
    }

    private void copySubclass(Part subclass, ByteReader in, JsonGenerator out) throws IOException {
        ServiceSchema.Type type = schema.type(subclass.type());
        if (type.kind() == Kind.ENUM) {
            out.writeObject(List.of(subclass.name(), readScalar(type, in)));
        } else {
            out.writeStartObject();
            out.writeStringField(SealedInterfaces.TYPE, subclass.name());
            copyComponents(type, in, out);
        }
    }
}
