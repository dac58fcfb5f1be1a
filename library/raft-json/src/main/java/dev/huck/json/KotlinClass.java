package dev.huck.json;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What Java's reflection does not say about a Kotlin class. This class loads without Kotlin's libraries. Without
 * kotlin-reflect, it knows only objects, and other classes are treated as those of Java.
 *
 * @param instance the only instance of an {@code object} that has no mutable properties
 * @param subclasses the direct subclasses of a sealed class or interface
 * @param constructor the primary constructor, if each of its parameters has a field
 * @param nonNullFields the fields of a data class that can't hold null
 * @param problem why the class can't be created from JSON
 */
record KotlinClass(
        boolean isData,
        @Nullable Object instance,
        List<Class<?>> subclasses,
        @Nullable KotlinConstructor constructor,
        List<Field> nonNullFields,
        @Nullable String problem) {
    static final KotlinClass NONE = new KotlinClass(false, null, List.of(), null, List.of(), null);
    static final boolean HAS_REFLECTION = isPresent("kotlin.reflect.full.KClasses");
    static final String ADD_REFLECTION = "add the dependency org.jetbrains.kotlin:kotlin-reflect";

    private static final ClassValue<Boolean> IS_KOTLIN = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return Arrays.stream(type.getDeclaredAnnotations())
                    .anyMatch(each -> each.annotationType().getName().equals("kotlin.Metadata"));
        }
    };

    private static final ClassValue<KotlinClass> CACHE = new ClassValue<>() {
        @Override
        protected KotlinClass computeValue(Class<?> type) {
            if (!isKotlin(type)
                    || type.isRecord()
                    || type.isAnonymousClass()
                    || Enum.class.isAssignableFrom(type)
                    || Collection.class.isAssignableFrom(type)
                    || Map.class.isAssignableFrom(type)) {
                return NONE;
            }
            Field instance = instanceField(type);
            if (instance != null) {
                return ofObject(type, instance);
            }
            return HAS_REFLECTION
                    ? KotlinReflection.describe(type)
                    : unsupported("it is a Kotlin class: " + ADD_REFLECTION);
        }
    };

    static KotlinClass of(Class<?> type) {
        return CACHE.get(type);
    }

    private static KotlinClass ofObject(Class<?> type, Field instance) {
        if (Stream.concat(Arrays.stream(type.getDeclaredFields()), StoredNames.fields(type).stream())
                .anyMatch(field -> !Modifier.isFinal(field.getModifiers()) && !field.isSynthetic())) {
            return unsupported("it is an object with a var, which is never saved: make it a class");
        }
        try {
            instance.trySetAccessible();
            return new KotlinClass(false, instance.get(null), List.of(), null, List.of(), null);
        } catch (IllegalAccessException e) {
            return unsupported("its package is not open: add 'opens " + type.getPackageName() + ";' to its module");
        }
    }

    static KotlinClass unsupported(String problem) {
        return new KotlinClass(false, null, List.of(), null, List.of(), problem);
    }

    static boolean isKotlin(Class<?> type) {
        return IS_KOTLIN.get(type);
    }

    /** Whether this module can use a class of an optional library. */
    static boolean isPresent(String className) {
        try {
            Class<?> found = Class.forName(className, false, KotlinClass.class.getClassLoader());
            KotlinClass.class.getModule().addReads(found.getModule());
            return true;
        } catch (ClassNotFoundException e) {
            return false;
        }
    }

    /** Returns the static field that holds a Kotlin {@code object}; null for any other class. */
    static @Nullable Field instanceField(Class<?> type) {
        // A companion object could only call a private constructor through a synthetic one, which is public.
        if (!isKotlin(type)
                || !Arrays.stream(type.getDeclaredConstructors())
                        .allMatch(each -> each.getParameterCount() == 0 && Modifier.isPrivate(each.getModifiers()))) {
            return null;
        }
        return Arrays.stream(type.getDeclaredFields())
                .filter(field -> field.getName().equals("INSTANCE")
                        && field.getType() == type
                        && Modifier.isStatic(field.getModifiers()))
                .findFirst()
                .orElse(null);
    }

    /** Returns the constructor that gives a field a default value; null if Kotlin gives the field none. */
    static @Nullable KotlinConstructor defaultSource(Class<?> owner, Field field) {
        KotlinConstructor found = of(owner).constructor;
        return found != null && found.hasDefault(field) ? found : null;
    }
}
