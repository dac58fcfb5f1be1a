package dev.huck.json;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.std.EnumDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.type.ArrayType;
import com.fasterxml.jackson.databind.type.CollectionType;
import com.fasterxml.jackson.databind.type.MapType;
import com.fasterxml.jackson.databind.type.ReferenceType;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.Set;

/**
 * A Jackson module that refuses a saved value which a field's new type or a record's new constructor would change. Jackson itself would read 1.5 as
 * the integer 1, a number as a string or a constant, and null as 0.
 */
final class LosslessReadModule extends SimpleModule {
    private static final long serialVersionUID = 1;

    private static final Set<Class<?>> NUMBER_KEYS =
            Set.of(Byte.class, Short.class, Integer.class, Long.class, Float.class, Double.class);

    @Override
    public void setupModule(SetupContext context) {
        super.setupModule(context);
        context.addBeanDeserializerModifier(new CheckingModifier());
        context.addValueInstantiators(LosslessRecordInstantiator::of);
    }

    private static final class CheckingModifier extends BeanDeserializerModifier {
        private static final long serialVersionUID = 1;

        @Override
        public JsonDeserializer<?> modifyDeserializer(
                DeserializationConfig config, BeanDescription bean, JsonDeserializer<?> reader) {
            return ScalarConversions.isChecked(bean.getBeanClass()) ? new LosslessDeserializer(reader) : reader;
        }

        /** Jackson counts {@code OptionalInt} and its like as references. */
        @Override
        public JsonDeserializer<?> modifyReferenceDeserializer(
                DeserializationConfig config, ReferenceType type, BeanDescription bean, JsonDeserializer<?> reader) {
            return modifyDeserializer(config, bean, reader);
        }

        @Override
        public JsonDeserializer<?> modifyEnumDeserializer(
                DeserializationConfig config, JavaType type, BeanDescription bean, JsonDeserializer<?> reader) {
            boolean isSavedByName = reader instanceof EnumDeserializer
                    && bean.findJsonValueAccessor() == null
                    && !bean.getClassAnnotations().has(JsonFormat.class);
            return isSavedByName ? new LosslessDeserializer(reader) : reader;
        }

        @Override
        public JsonDeserializer<?> modifyArrayDeserializer(
                DeserializationConfig config, ArrayType type, BeanDescription bean, JsonDeserializer<?> reader) {
            return type.getContentType().isPrimitive() ? new LosslessDeserializer(reader) : reader;
        }

        @Override
        public JsonDeserializer<?> modifyCollectionDeserializer(
                DeserializationConfig config, CollectionType type, BeanDescription bean, JsonDeserializer<?> reader) {
            return type.isTypeOrSubTypeOf(Set.class) ? new LosslessDeserializer(reader) : reader;
        }

        @Override
        public JsonDeserializer<?> modifyMapDeserializer(
                DeserializationConfig config, MapType type, BeanDescription bean, JsonDeserializer<?> reader) {
            return new LosslessDeserializer(reader);
        }

        @Override
        public KeyDeserializer modifyKeyDeserializer(
                DeserializationConfig config, JavaType type, KeyDeserializer reader) {
            return NUMBER_KEYS.contains(type.getRawClass()) ? new NumberKeyDeserializer(reader) : reader;
        }
    }

    private static final class NumberKeyDeserializer extends KeyDeserializer {
        private final KeyDeserializer reader;

        NumberKeyDeserializer(KeyDeserializer reader) {
            this.reader = reader;
        }

        @Override
        public Object deserializeKey(String text, DeserializationContext context) throws IOException {
            Object key = reader.deserializeKey(text, context);
            // Only a floating-point number has several texts: the key "007" must not become 7.
            if (key.toString().equals(text)
                    || ((key instanceof Float || key instanceof Double)
                            && ScalarConversions.isSameNumber(new BigDecimal(text), (Number) key))) {
                return key;
            }
            throw LosslessDeserializer.changed(context, "the key \"" + text + "\"", key);
        }
    }
}
