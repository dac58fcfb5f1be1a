package dev.huck.json;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBuilder;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.SettableBeanProperty;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.deser.impl.PropertyValueBuffer;
import com.fasterxml.jackson.databind.deser.std.StdValueInstantiator;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.AnnotatedParameter;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.introspect.NopAnnotationIntrospector;
import com.fasterxml.jackson.databind.module.SimpleModule;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A Jackson module that reads a Kotlin class through its primary constructor, and an {@code object} as its only instance.
 * Writing is unchanged. Unlike jackson-module-kotlin, it leaves alone the states that Jackson can read without it.
 */
final class KotlinClassModule extends SimpleModule {
    /** For arguments, results and events, whose init blocks must check what a client has sent. */
    static final KotlinClassModule FOR_VALUES = new KotlinClassModule(false);

    static final KotlinClassModule FOR_STATE = new KotlinClassModule(true);

    private static final long serialVersionUID = 1;

    private final boolean isForState;

    private KotlinClassModule(boolean isForState) {
        this.isForState = isForState;
    }

    /** Returns the constructor through which this module reads a class; null if the class is left to Jackson. */
    @Nullable
    KotlinConstructor constructorOf(Class<?> type) {
        KotlinConstructor primary = KotlinClass.of(type).constructor();
        return primary == null || (isForState && hasOwnCreator(type)) ? null : primary;
    }

    private static boolean hasOwnCreator(Class<?> type) {
        return Arrays.stream(type.getDeclaredConstructors())
                        .anyMatch(each -> each.isAnnotationPresent(JsonCreator.class)
                                // This includes a constructor without parameters.
                                || Arrays.stream(each.getParameters())
                                        .allMatch(SealedTypeIntrospector::hasJacksonAnnotation))
                || Arrays.stream(type.getDeclaredMethods())
                        .anyMatch(each -> each.isAnnotationPresent(JsonCreator.class));
    }

    @Override
    public void setupModule(SetupContext context) {
        super.setupModule(context);
        context.appendAnnotationIntrospector(new ConstructorIntrospector());
        context.addValueInstantiators((config, bean, standard) -> instantiator(bean.getBeanClass(), standard));
        context.addBeanDeserializerModifier(new SingletonModifier());
    }

    private ValueInstantiator instantiator(Class<?> type, ValueInstantiator standard) {
        Object instance = KotlinClass.of(type).instance();
        if (instance != null) {
            return new SingletonInstantiator(instance);
        }
        KotlinConstructor primary = constructorOf(type);
        return primary != null && standard instanceof StdValueInstantiator known && known.canCreateFromObjectWith()
                ? new DefaultArgumentInstantiator(known, primary)
                : standard;
    }

    private final class ConstructorIntrospector extends NopAnnotationIntrospector {
        private static final long serialVersionUID = 1;

        @Override
        public JsonCreator.@Nullable Mode findCreatorAnnotation(MapperConfig<?> config, Annotated annotated) {
            // In writing, a creator would change the order of the properties.
            if (config instanceof DeserializationConfig
                    && annotated.getAnnotated() instanceof Constructor<?> candidate) {
                KotlinConstructor primary = constructorOf(candidate.getDeclaringClass());
                if (primary != null) {
                    return primary.declared().equals(candidate)
                            ? JsonCreator.Mode.PROPERTIES
                            : JsonCreator.Mode.DISABLED;
                }
            }
            return null;
        }

        @Override
        public @Nullable String findImplicitPropertyName(AnnotatedMember member) {
            if (member instanceof AnnotatedParameter parameter) {
                KotlinConstructor primary = constructorOf(member.getDeclaringClass());
                if (primary != null && primary.declared().equals(member.getMember())) {
                    return primary.fields().get(parameter.getIndex()).getName();
                }
            }
            return null;
        }
    }

    private static final class DefaultArgumentInstantiator extends StdValueInstantiator {
        private static final long serialVersionUID = 1;

        private final transient KotlinConstructor primary;

        DefaultArgumentInstantiator(StdValueInstantiator standard, KotlinConstructor primary) {
            super(standard);
            this.primary = primary;
        }

        @Override
        public Object createFromObjectWith(
                DeserializationContext context, SettableBeanProperty[] properties, PropertyValueBuffer values)
                throws IOException {
            if (primary.optional().isEmpty() || Arrays.stream(properties).allMatch(values::hasParameter)) {
                return super.createFromObjectWith(context, properties, values);
            }
            Map<Field, @Nullable Object> arguments = new HashMap<>();
            for (SettableBeanProperty property : properties) {
                Field field = primary.fields().get(property.getCreatorIndex());
                if (values.hasParameter(property) || !primary.hasDefault(field)) {
                    arguments.put(field, values.getParameter(property));
                }
            }
            try {
                return primary.invoker().call(arguments);
            } catch (ReflectiveOperationException e) {
                throw rewrapCtorProblem(context, e);
            }
        }
    }

    private static final class SingletonInstantiator extends ValueInstantiator.Base {
        private static final long serialVersionUID = 1;

        private final transient Object instance;

        SingletonInstantiator(Object instance) {
            super(instance.getClass());
            this.instance = instance;
        }

        @Override
        public boolean canCreateUsingDefault() {
            return true;
        }

        @Override
        public Object createUsingDefault(DeserializationContext context) {
            return instance;
        }
    }

    /** Keeps JSON from changing the fields that an {@code object} inherits, because the whole process shares them. */
    private static final class SingletonModifier extends BeanDeserializerModifier {
        private static final long serialVersionUID = 1;

        @Override
        public BeanDeserializerBuilder updateBuilder(
                DeserializationConfig config, BeanDescription bean, BeanDeserializerBuilder builder) {
            if (KotlinClass.of(bean.getBeanClass()).instance() != null) {
                for (BeanPropertyDefinition property : bean.findProperties()) {
                    builder.removeProperty(property.getFullName());
                    builder.addIgnorable(property.getName());
                }
            }
            return builder;
        }
    }
}
