package dev.huck.engine.ratis;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.Arrays;

/** Reaches members of Ratis that are not public. */
final class RatisInternals {
    private RatisInternals() {}

    /** Calls the only method of that name and number of parameters. */
    static Object call(Object owner, String name, Object... arguments) {
        try {
            Method method = Arrays.stream(owner.getClass().getDeclaredMethods())
                    .filter(each -> each.getName().equals(name) && each.getParameterCount() == arguments.length)
                    .findAny()
                    .orElseThrow(() -> new NoSuchMethodException(name));
            method.setAccessible(true);
            return method.invoke(owner, arguments);
        } catch (ReflectiveOperationException e) {
            throw failure(name, e);
        }
    }

    static Object getField(Object owner, String name) {
        try {
            return field(owner, name).get(owner);
        } catch (ReflectiveOperationException e) {
            throw failure(name, e);
        }
    }

    static void setField(Object owner, String name, Object value) {
        try {
            field(owner, name).set(owner, value);
        } catch (ReflectiveOperationException e) {
            throw failure(name, e);
        }
    }

    private static Field field(Object owner, String name) throws NoSuchFieldException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    private static IllegalStateException failure(String name, ReflectiveOperationException cause) {
        return new IllegalStateException(
                "can't use Ratis's " + name + ": check that Ratis has the version on which engine-ratis depends",
                cause);
    }
}
