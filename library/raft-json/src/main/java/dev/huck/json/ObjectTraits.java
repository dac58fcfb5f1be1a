package dev.huck.json;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Decides which properties of an object a command could observe, so that a restore must keep them. */
final class ObjectTraits {
    /** No interface marks a read-only collection, but the JDK and the common libraries name them alike. */
    private static final Pattern READ_ONLY = Pattern.compile("Immutable|Unmodifiable|Collections\\$(Empty|Singleton)"
            + "|^kotlin\\.(collections\\.(Empty|builders\\.)|enums\\.)");

    private static final ClassValue<Boolean> IS_READ_ONLY = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return READ_ONLY.matcher(type.getName()).find();
        }
    };

    private static final ClassValue<Boolean> HAS_IDENTITY = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            if (Map.class.isAssignableFrom(type) || Collection.class.isAssignableFrom(type)) {
                return !isReadOnly(type);
            }
            return isTracked(type) && (isFromJdk(type) || !isValueClass(type));
        }
    };

    private static final ClassValue<Set<Object>> CONSTANTS = new ClassValue<>() {
        @Override
        protected Set<Object> computeValue(Class<?> type) {
            Set<Object> constants = Collections.newSetFromMap(new IdentityHashMap<>());
            for (Field field : isFromJdk(type) ? new Field[0] : type.getDeclaredFields()) {
                int modifiers = field.getModifiers();
                if (Modifier.isStatic(modifiers) && Modifier.isFinal(modifiers) && field.trySetAccessible()) {
                    try {
                        constants.add(field.get(null));
                    } catch (IllegalAccessException e) {
                        throw new IllegalStateException("the accessible field " + field + " can't be read", e);
                    }
                }
            }
            return constants;
        }
    };

    private ObjectTraits() {}

    /** Whether objects of a class that is neither a collection nor an array can be mutable or have subclasses. */
    static boolean isTracked(Class<?> type) {
        return isFromJdk(type)
                ? (MutableScalars.includes(type) && !ByteBuffer.class.isAssignableFrom(type))
                        || AtomicReference.class.isAssignableFrom(type)
                : !Enum.class.isAssignableFrom(type) && !type.isRecord();
    }

    /**
     * Whether it matters that two places hold this very object. Sharing an immutable value does not matter, and may
     * differ between nodes.
     */
    static boolean hasIdentity(Object tracked) {
        return tracked.getClass().isArray() ? Array.getLength(tracked) > 0 : HAS_IDENTITY.get(tracked.getClass());
    }

    /** Whether a static final field of the object's own class or of the state's class holds the object. */
    static boolean isConstant(Object tracked, Class<?> stateClass) {
        return CONSTANTS.get(tracked.getClass()).contains(tracked)
                || CONSTANTS.get(stateClass).contains(tracked);
    }

    /** Whether a class has only final fields, and an {@code equals} of its own. */
    private static boolean isValueClass(Class<?> type) {
        boolean hasEquals = false;
        for (Class<?> each = type; each != null && !isFromJdk(each); each = each.getSuperclass()) {
            int exempt = Modifier.FINAL | Modifier.STATIC | Modifier.TRANSIENT;
            if (Arrays.stream(each.getDeclaredFields()).anyMatch(field -> (field.getModifiers() & exempt) == 0)) {
                return false;
            }
            hasEquals |= Arrays.stream(each.getDeclaredMethods())
                    .anyMatch(method -> method.getName().equals("equals"));
        }
        return hasEquals;
    }

    static boolean isCollection(@Nullable Object value) {
        return value instanceof Collection || value instanceof Map;
    }

    /** Whether a collection's elements are in fields of one of the JDK's classes, which reflection can't read. */
    static boolean extendsJdkCollection(Class<?> collection) {
        Class<?> base = collection;
        while (!isFromJdk(base)) {
            base = base.getSuperclass();
        }
        return base != Object.class && !Modifier.isAbstract(base.getModifiers());
    }

    static boolean isReadOnly(Class<?> collection) {
        return IS_READ_ONLY.get(collection);
    }

    static boolean isFromJdk(Class<?> type) {
        return type.isPrimitive() || type.getName().startsWith("java.");
    }

    static boolean declaresMethods(Class<?> type) {
        return Arrays.stream(type.getDeclaredMethods()).anyMatch(method -> !method.isSynthetic());
    }

    /** Returns the class that decides an object's behaviour: an anonymous class without methods only initialises. */
    static Class<?> classOf(Class<?> type) {
        return type.isAnonymousClass() && !declaresMethods(type) ? type.getSuperclass() : type;
    }
}
