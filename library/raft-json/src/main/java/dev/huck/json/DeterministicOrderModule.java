package dev.huck.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.AbstractTypeResolver;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.databind.ser.ContextualSerializer;
import com.fasterxml.jackson.databind.type.CollectionType;
import com.fasterxml.jackson.databind.type.MapType;
import java.io.IOException;
import java.util.AbstractSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A Jackson module that sorts unordered sets and maps when it writes them, and keeps the written order when it reads
 * them.
 */
final class DeterministicOrderModule extends SimpleModule {
    static final DeterministicOrderModule FOR_VALUES = new DeterministicOrderModule(false);
    static final DeterministicOrderModule FOR_STATE = new DeterministicOrderModule(true);

    private static final long serialVersionUID = 1;

    private final boolean isForState;

    private DeterministicOrderModule(boolean isForState) {
        this.isForState = isForState;
    }

    @Override
    public void setupModule(SetupContext context) {
        super.setupModule(context);
        context.addAbstractTypeResolver(new LinkedTypeResolver());
        context.addBeanSerializerModifier(new SortingSerializerModifier());
    }

    private static final class LinkedTypeResolver extends AbstractTypeResolver {
        @Override
        public @Nullable JavaType findTypeMapping(DeserializationConfig config, JavaType type) {
            Class<?> raw = type.getRawClass();
            if (raw == Set.class || raw == AbstractSet.class || raw == HashSet.class) {
                return config.getTypeFactory().constructSpecializedType(type, LinkedHashSet.class);
            }
            return raw == HashMap.class
                    ? config.getTypeFactory().constructSpecializedType(type, LinkedHashMap.class)
                    : null;
        }
    }

    private final class SortingSerializerModifier extends BeanSerializerModifier {
        private static final long serialVersionUID = 1;

        @Override
        public JsonSerializer<?> modifyCollectionSerializer(
                SerializationConfig config, CollectionType type, BeanDescription bean, JsonSerializer<?> serializer) {
            return Set.class.isAssignableFrom(type.getRawClass()) ? new SortingSerializer(serializer) : serializer;
        }

        @Override
        public JsonSerializer<?> modifyMapSerializer(
                SerializationConfig config, MapType type, BeanDescription bean, JsonSerializer<?> serializer) {
            return new SortingSerializer(serializer);
        }
    }

    private final class SortingSerializer extends JsonSerializer<Object> implements ContextualSerializer {
        private final JsonSerializer<Object> serializer;

        @SuppressWarnings("unchecked") // the serializer only receives values of the type that Jackson selected it for
        SortingSerializer(JsonSerializer<?> serializer) {
            this.serializer = (JsonSerializer<Object>) serializer;
        }

        @Override
        public JsonSerializer<?> createContextual(SerializerProvider provider, @Nullable BeanProperty property)
                throws JsonMappingException {
            return new SortingSerializer(provider.handleSecondaryContextualization(serializer, property));
        }

        @Override
        public boolean isEmpty(SerializerProvider provider, Object value) {
            return serializer.isEmpty(provider, value);
        }

        @Override
        public void serialize(Object value, JsonGenerator out, SerializerProvider provider) throws IOException {
            serializer.serialize(sorted(value, out, provider), out, provider);
        }

        @Override
        public void serializeWithType(Object value, JsonGenerator out, SerializerProvider provider, TypeSerializer type)
                throws IOException {
            serializer.serializeWithType(sorted(value, out, provider), out, provider, type);
        }

        /** A checksum does not depend on the order. */
        private Object sorted(Object value, JsonGenerator out, SerializerProvider provider) throws IOException {
            return out instanceof HashingGenerator
                            || (provider.getAttribute(HashOrder.class) != null && HashOrder.isPortable(value))
                    ? value
                    : DeterministicIterationOrder.sorted(out.getCodec(), provider, value, isForState);
        }
    }
}
