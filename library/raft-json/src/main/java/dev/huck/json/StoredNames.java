package dev.huck.json;

import dev.huck.raft.api.Formerly;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** The names that logs, snapshots and replies contain: the name in {@link Formerly}, or else the name in Java. */
final class StoredNames {
    private StoredNames() {}

    static String of(Field field) {
        return of(field, field.getName());
    }

    static String of(Method method) {
        return of(method, method.getName());
    }

    /** Returns the stored form of a class's simple name. */
    static String of(Class<?> type) {
        return of(type, type.getSimpleName());
    }

    static String of(Enum<?> constant) {
        try {
            return of(constant.getDeclaringClass().getDeclaredField(constant.name()));
        } catch (NoSuchFieldException e) {
            // An obfuscator renames the field, but not the constant.
            return constant.name();
        }
    }

    private static String of(AnnotatedElement element, String javaName) {
        Formerly formerly = element.getAnnotation(Formerly.class);
        if (formerly == null) {
            return javaName;
        }
        String name = formerly.value();
        if (name.isEmpty() || !name.codePoints().allMatch(Character::isJavaIdentifierPart)) {
            throw new IllegalArgumentException(
                    "@Formerly at " + javaName + " needs the simple name that it had in Java, not '" + name + "'");
        }
        return name;
    }

    /** Returns the stored form of {@link Class#getName}. */
    static String binaryName(Class<?> type) {
        String name = type.getName();
        return isRenamed(type)
                ? name.substring(0, name.length() - type.getSimpleName().length()) + of(type)
                : name;
    }

    static boolean isRenamed(AnnotatedElement element) {
        return element.isAnnotationPresent(Formerly.class);
    }

    /**
     * Returns the constants of an enum, or the saved fields of another class and of its superclasses.
     *
     * @throws IllegalArgumentException if a renaming gives one name to two of them
     */
    static List<Field> fields(Class<?> type) {
        List<Field> fields = new ArrayList<>();
        for (Class<?> each = type; each != null && !ObjectTraits.isFromJdk(each); each = each.getSuperclass()) {
            addFields(each, fields);
        }
        if (ObjectTraits.isFromJdk(type) && (type.isEnum() || type.isRecord())) {
            addFields(type, fields);
        }
        requireDistinct(type, fields, Field::getName);
        return fields;
    }

    private static void addFields(Class<?> type, List<Field> fields) {
        for (Field field : type.getDeclaredFields()) {
            boolean isSaved = (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0;
            if (type.isEnum() ? field.isEnumConstant() : isSaved) {
                fields.add(field);
            }
        }
    }

    /** Throws {@link IllegalArgumentException} if a renaming gives one name to two parts, as both names are read. */
    static <T extends AnnotatedElement> void requireDistinct(
            Class<?> owner, Collection<T> parts, Function<T, String> javaName) {
        Map<String, T> byName = new HashMap<>();
        for (T part : parts) {
            for (String name : List.of(javaName.apply(part), of(part, javaName.apply(part)))) {
                T other = byName.putIfAbsent(name, part);
                if (other != null && !other.equals(part) && (isRenamed(part) || isRenamed(other))) {
                    throw new IllegalArgumentException("in " + owner.getSimpleName() + ", the name '" + name
                            + "' stands for both " + javaName.apply(other) + " and " + javaName.apply(part)
                            + ": a former name stays in use, so choose another name for the newer one");
                }
            }
        }
    }
}
