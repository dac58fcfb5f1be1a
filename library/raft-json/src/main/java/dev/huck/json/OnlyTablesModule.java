package dev.huck.json;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.BeanSerializerBuilder;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.databind.ser.impl.UnknownSerializer;
import java.util.stream.StreamSupport;

/** Writes a state whose only fields are tables and indexes as an empty object, where Jackson would refuse it. */
final class OnlyTablesModule extends SimpleModule {
    private static final long serialVersionUID = 1;

    OnlyTablesModule() {
        setSerializerModifier(new Modifier());
    }

    private static final class Modifier extends BeanSerializerModifier {
        private static final long serialVersionUID = 1;

        @Override
        public JsonSerializer<?> modifySerializer(
                SerializationConfig config, BeanDescription bean, JsonSerializer<?> serializer) {
            return serializer instanceof UnknownSerializer && hasTables(bean)
                    ? new BeanSerializerBuilder(bean).createDummy()
                    : serializer;
        }

        private static boolean hasTables(BeanDescription bean) {
            return StreamSupport.stream(bean.getClassInfo().fields().spliterator(), false)
                    .anyMatch(field -> TableFields.isTableOrIndex(field.getRawType()));
        }
    }
}
