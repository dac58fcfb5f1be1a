package dev.huck.json;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.databind.type.ArrayType;
import com.fasterxml.jackson.databind.type.CollectionType;
import com.fasterxml.jackson.databind.type.MapType;
import dev.huck.json.ObjectIndex.IndexingSerializer;

/** A Jackson module that indexes objects when it writes them, and follows {@link RestoreHint}s when it reads them. */
final class RestoreHintModule extends SimpleModule {
    private static final long serialVersionUID = 1;

    @Override
    public void setupModule(SetupContext context) {
        super.setupModule(context);
        context.addBeanSerializerModifier(new IndexingModifier());
        context.addBeanDeserializerModifier(new HintModifier());
    }

    private static final class IndexingModifier extends BeanSerializerModifier {
        private static final long serialVersionUID = 1;

        @Override
        public JsonSerializer<?> modifySerializer(
                SerializationConfig config, BeanDescription bean, JsonSerializer<?> writer) {
            // Jackson describes Long as long.
            Class<?> type = bean.getBeanClass() == long.class ? Long.class : bean.getBeanClass();
            return ObjectTraits.isTracked(type) || type.isRecord() || Number.class.isAssignableFrom(type)
                    ? new IndexingSerializer(writer, isImmutableNumber(type))
                    : writer;
        }

        private static boolean isImmutableNumber(Class<?> type) {
            return Number.class.isAssignableFrom(type) && !ObjectTraits.isTracked(type);
        }

        @Override
        public JsonSerializer<?> modifyArraySerializer(
                SerializationConfig config, ArrayType type, BeanDescription bean, JsonSerializer<?> writer) {
            return new IndexingSerializer(writer, false);
        }

        @Override
        public JsonSerializer<?> modifyCollectionSerializer(
                SerializationConfig config, CollectionType type, BeanDescription bean, JsonSerializer<?> writer) {
            return IndexingSerializer.ofContainer(writer, type);
        }

        @Override
        public JsonSerializer<?> modifyMapSerializer(
                SerializationConfig config, MapType type, BeanDescription bean, JsonSerializer<?> writer) {
            return IndexingSerializer.ofContainer(writer, type);
        }
    }

    private static final class HintModifier extends BeanDeserializerModifier {
        private static final long serialVersionUID = 1;

        @Override
        public JsonDeserializer<?> modifyDeserializer(
                DeserializationConfig config, BeanDescription bean, JsonDeserializer<?> reader) {
            return ObjectTraits.isTracked(bean.getBeanClass()) || bean.getBeanClass() == Number.class
                    ? new RestoreHintDeserializer(reader, bean.getType(), null)
                    : reader;
        }

        @Override
        public JsonDeserializer<?> modifyArrayDeserializer(
                DeserializationConfig config, ArrayType type, BeanDescription bean, JsonDeserializer<?> reader) {
            return new RestoreHintDeserializer(reader, type, null);
        }

        @Override
        public JsonDeserializer<?> modifyCollectionDeserializer(
                DeserializationConfig config, CollectionType type, BeanDescription bean, JsonDeserializer<?> reader) {
            return new RestoreHintDeserializer(reader, type, null);
        }

        @Override
        public JsonDeserializer<?> modifyMapDeserializer(
                DeserializationConfig config, MapType type, BeanDescription bean, JsonDeserializer<?> reader) {
            return new RestoreHintDeserializer(reader, type, null);
        }
    }
}
