package dev.huck.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonSerializable;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A value that is written with its declared type, which decides where {@code "@type"} is needed. */
record DeclaredValue(JavaType type, Object value) implements JsonSerializable {
    /** Returns the object to write for a value. */
    static @Nullable Object ifSealed(JavaType type, @Nullable Object value) {
        return value != null && ServiceTypes.contains(type, SealedInterfaces::isSealed)
                ? new DeclaredValue(type, value)
                : value;
    }

    @Override
    public void serialize(JsonGenerator out, SerializerProvider provider) throws IOException {
        // Jackson combines the declared type arguments with the actual class only for a value inside another value.
        JavaType holder = provider.getTypeFactory().constructParametricType(Optional.class, type);
        provider.findValueSerializer(holder, null).serialize(Optional.of(value), out, provider);
    }

    @Override
    public void serializeWithType(JsonGenerator out, SerializerProvider provider, TypeSerializer types)
            throws IOException {
        serialize(out, provider);
    }
}
