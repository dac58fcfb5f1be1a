package dev.huck.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import dev.huck.raft.api.Since;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A Jackson module that writes what an older program can read. It leaves out a field marked {@link Since} if the field
 * is newer than the given version, or is not used yet. In a state, {@link AddedFields} decides.
 */
final class SinceModule extends SimpleModule {
    static final SinceModule NEWEST = new SinceModule(Integer.MAX_VALUE);

    private static final long serialVersionUID = 1;

    /** The values that a missing field has after reading, besides null. */
    private static final Set<Object> PRIMITIVE_DEFAULTS = Set.of(false, (byte) 0, (short) 0, '\0', 0, 0L, 0f, 0d);

    private final int version;

    SinceModule(int version) {
        this.version = version;
    }

    /** Returns the version that has added an element. */
    static int since(AnnotatedElement element) {
        Since since = element.getAnnotation(Since.class);
        if (since == null && KotlinClass.HAS_REFLECTION && element instanceof Field field) {
            KotlinConstructor primary =
                    KotlinClass.of(field.getDeclaringClass()).constructor();
            since = primary == null ? null : primary.parameterOf(field).getAnnotation(Since.class);
        }
        if (since != null && since.value() < 1) {
            throw new IllegalArgumentException("@Since needs a version of 1 or more at " + element);
        }
        return since == null ? 1 : since.value();
    }

    static boolean isUnused(Field field, @Nullable Object value) {
        if (value == null || value.equals(Optional.empty())) {
            return true;
        }
        if (field.getType().isPrimitive()) {
            return PRIMITIVE_DEFAULTS.contains(value);
        }
        // A missing collection must come back empty, not null. A hash collection is written so that a restore replaces
        // it.
        boolean isEmpty = (value instanceof Collection<?> elements && elements.isEmpty())
                || (value instanceof Map<?, ?> map && map.isEmpty());
        return isEmpty
                && Modifier.isFinal(field.getModifiers())
                && !field.getDeclaringClass().isRecord()
                && !isKotlinParameter(field)
                && DeterministicIterationOrder.isOrdered(value);
    }

    private static boolean isKotlinParameter(Field field) {
        KotlinConstructor primary = KotlinClass.of(field.getDeclaringClass()).constructor();
        return primary != null && !primary.hasDefault(field);
    }

    @Override
    public void setupModule(SetupContext context) {
        super.setupModule(context);
        context.addBeanSerializerModifier(new BeanSerializerModifier() {
            private static final long serialVersionUID = 1;

            @Override
            public List<BeanPropertyWriter> changeProperties(
                    SerializationConfig config, BeanDescription bean, List<BeanPropertyWriter> properties) {
                List<BeanPropertyWriter> kept = new ArrayList<>();
                for (BeanPropertyWriter property : properties) {
                    Field field = field(property);
                    if (field == null || since(field) == 1) {
                        kept.add(property);
                    } else if (since(field) <= version) {
                        kept.add(new UsedFieldWriter(property, field));
                    }
                }
                return kept;
            }
        });
    }

    /** Returns the field behind a property, which for a record may be read through its accessor. */
    private static @Nullable Field field(BeanPropertyWriter property) {
        String name = property.getMember().getName();
        return Arrays.stream(property.getMember().getDeclaringClass().getDeclaredFields())
                .filter(field -> field.getName().equals(name))
                .findFirst()
                .orElse(null);
    }

    private static final class UsedFieldWriter extends BeanPropertyWriter {
        private static final long serialVersionUID = 1;

        private final transient Field field;

        UsedFieldWriter(BeanPropertyWriter writer, Field field) {
            super(writer);
            this.field = field;
        }

        @Override
        public void serializeAsField(Object bean, JsonGenerator out, SerializerProvider provider) throws Exception {
            if (isWritten(bean, out, provider)) {
                super.serializeAsField(bean, out, provider);
            }
        }

        private boolean isWritten(Object bean, JsonGenerator out, SerializerProvider provider) throws Exception {
            if (!(provider.getAttribute(AddedFields.class) instanceof AddedFields added)) {
                KotlinConstructor primary = KotlinClass.defaultSource(bean.getClass(), field);
                return (primary != null && KotlinClass.of(bean.getClass()).isData())
                        ? !primary.isDefault(bean, field)
                        : !isUnused(field, get(bean));
            }
            // A field that is unused on one replica must still be compared with the other replicas.
            return out instanceof HashingGenerator ? !added.isPending(field) : added.isSaved(bean, field, get(bean));
        }
    }
}
