package dev.huck.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.deser.DefaultDeserializationContext;
import com.fasterxml.jackson.databind.deser.std.StdKeyDeserializers;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.databind.ser.std.StdKeySerializers;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * A Jackson module for records and sealed types as keys of maps: the key is the text of the record's JSON. A record
 * that Jackson can create from its {@code toString()} keeps that form, which older snapshots contain.
 */
final class RecordKeyModule extends SimpleModule {
    private static final long serialVersionUID = 1;

    @Override
    public void setupModule(SetupContext context) {
        super.setupModule(context);
        ObjectMapper json = context.getOwner();
        context.addKeyDeserializers((type, config, bean) -> handles(type) ? new RecordKeyCodec(json, type) : null);
        context.addBeanSerializerModifier(new BeanSerializerModifier() {
            private static final long serialVersionUID = 1;

            @Override
            public JsonSerializer<?> modifyKeySerializer(
                    SerializationConfig config, JavaType type, BeanDescription bean, JsonSerializer<?> writer) {
                return handles(type) && writer instanceof StdKeySerializers.Default
                        ? new RecordKeyCodec(json, type).serializer()
                        : writer;
            }
        });
    }

    private static boolean handles(JavaType type) {
        return ServiceTypes.isRecord(type.getRawClass()) || SealedTypeIntrospector.handles(type.getRawClass());
    }

    private static final class RecordKeyCodec extends KeyDeserializer {
        private final ObjectMapper json;
        private final JavaType type;
        private final @Nullable KeyDeserializer fromString;

        RecordKeyCodec(ObjectMapper json, JavaType type) {
            this.json = json;
            this.type = type;
            try {
                this.fromString =
                        StdKeyDeserializers.findStringBasedKeyDeserializer(json.getDeserializationConfig(), type);
            } catch (JsonMappingException e) {
                throw new IllegalArgumentException(e.getOriginalMessage(), e);
            }
        }

        JsonSerializer<Object> serializer() {
            return new JsonSerializer<>() {
                @Override
                public void serialize(Object key, JsonGenerator out, SerializerProvider provider) throws IOException {
                    // Released builds hash a data class's text, if the class can be created from that text.
                    if (out instanceof HashingGenerator hashing
                            && !(KotlinClass.of(type.getRawClass()).isData() && keepsText(key))) {
                        hashing.writeRecordKey(key, provider);
                        return;
                    }
                    out.writeFieldName(
                            keepsText(key) ? key.toString() : writer(provider).writeValueAsString(key));
                }
            };
        }

        private boolean keepsText(Object key) {
            return fromString != null && key.equals(parseText(key.toString()));
        }

        private ObjectWriter writer(SerializerProvider provider) {
            Object added = provider.getAttribute(AddedFields.class);
            return added == null ? json.writerFor(type) : json.writerFor(type).withAttribute(AddedFields.class, added);
        }

        @Override
        public Object deserializeKey(String text, DeserializationContext context) throws IOException {
            Object parsed = parseText(text);
            if (parsed != null && (!text.startsWith("{") || parsed.toString().equals(text))) {
                return parsed;
            }
            return json.readerFor(type).readValue(text);
        }

        /** Returns the key that the record's constructor or factory makes of a text; null if it makes none. */
        private @Nullable Object parseText(String text) {
            if (fromString == null) {
                return null;
            }
            try {
                return fromString.deserializeKey(
                        text,
                        ((DefaultDeserializationContext) json.getDeserializationContext())
                                .createDummyInstance(json.getDeserializationConfig()));
            } catch (IOException e) {
                return null;
            }
        }
    }
}
