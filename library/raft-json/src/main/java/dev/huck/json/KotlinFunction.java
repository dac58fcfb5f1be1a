package dev.huck.json;

import java.lang.invoke.MethodType;
import java.lang.reflect.Array;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** What Java's reflection does not say about a Kotlin function. This class loads without Kotlin's libraries. */
record KotlinFunction(List<Argument> arguments, boolean isResultNullable) {
    record Argument(String name, boolean isNullable) {}

    private static final ClassValue<Map<Method, Optional<KotlinFunction>>> CACHE = new ClassValue<>() {
        @Override
        protected Map<Method, Optional<KotlinFunction>> computeValue(Class<?> type) {
            return new ConcurrentHashMap<>();
        }
    };

    /**
     * Describes a method; returns null if the method is treated as one of Java.
     *
     * @throws IllegalArgumentException if the method can't be supported
     */
    static @Nullable KotlinFunction of(Method method) {
        if (!KotlinClass.isKotlin(method.getDeclaringClass())) {
            return null;
        }
        if (!KotlinClass.HAS_REFLECTION && isSuspend(method)) {
            throw new IllegalArgumentException("it is a suspend function: " + KotlinClass.ADD_REFLECTION);
        }
        return KotlinClass.HAS_REFLECTION
                ? CACHE.get(method.getDeclaringClass())
                        .computeIfAbsent(method, same -> Optional.ofNullable(KotlinReflection.describe(same)))
                        .orElse(null)
                : null;
    }

    static boolean isSuspend(Method method) {
        int count = method.getParameterCount();
        return count > 0 && method.getParameterTypes()[count - 1].getName().equals("kotlin.coroutines.Continuation");
    }

    static boolean isUnit(Class<?> type) {
        return type.getName().equals("kotlin.Unit");
    }

    /**
     * Returns the result type that any method declares in its source, so that {@code suspend} does not change the schema.
     *
     * @throws IllegalArgumentException if the method can't be supported
     */
    static Type resultType(Method method) {
        KotlinFunction function = of(method);
        if (!isSuspend(method)) {
            return method.getGenericReturnType();
        }
        Type continuation = method.getGenericParameterTypes()[method.getParameterCount() - 1];
        Type result = ((ParameterizedType) continuation).getActualTypeArguments()[0];
        if (result instanceof WildcardType wildcard && wildcard.getLowerBounds().length > 0) {
            result = wildcard.getLowerBounds()[0];
        }
        return result instanceof Class<?> boxed && function != null && !function.isResultNullable
                ? MethodType.methodType(boxed).unwrap().returnType()
                : result;
    }

    /** Returns what a proxy that only records a call returns for a suspend function. */
    static @Nullable Object placeholderResult(Method method) {
        return resultType(method) instanceof Class<?> type && type != void.class
                ? Array.get(Array.newInstance(type, 1), 0)
                : null;
    }

    /** Returns the body of an interface's function, which Kotlin before 2.2 puts into a nested class; or else null. */
    static @Nullable Method defaultBody(Method method) {
        Class<?> owner = method.getDeclaringClass();
        if (!KotlinClass.isKotlin(owner) || !Modifier.isAbstract(method.getModifiers())) {
            return null;
        }
        try {
            return Class.forName(owner.getName() + "$DefaultImpls", false, owner.getClassLoader())
                    .getMethod(
                            method.getName(),
                            MethodType.methodType(void.class, owner, method.getParameterTypes())
                                    .parameterArray());
        } catch (ClassNotFoundException | NoSuchMethodException e) {
            return null;
        }
    }
}
