package dev.huck.json;

import java.lang.invoke.MethodHandle;
import java.lang.reflect.Constructor;

/** Creates objects without their own constructors. The JDK offers that to serialization libraries; javac warns of a direct reference. */
final class SerializationConstructors {
    private SerializationConstructors() {}

    /** Returns a constructor of a class that runs only a constructor of a superclass. */
    static Constructor<?> of(Class<?> type, Class<?> superclass, Class<?>... parameters) {
        try {
            Class<?> factory = Class.forName("sun.reflect.ReflectionFactory");
            return (Constructor<?>) factory.getMethod("newConstructorForSerialization", Class.class, Constructor.class)
                    .invoke(
                            factory.getMethod("getReflectionFactory").invoke(null),
                            type,
                            superclass.getConstructor(parameters));
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(type.getName() + " can't be used without the module jdk.unsupported", e);
        }
    }

    /** Returns the private {@code readObject} method of a serializable class. */
    static MethodHandle readObjectOf(Class<?> type) {
        try {
            Class<?> factory = Class.forName("sun.reflect.ReflectionFactory");
            return (MethodHandle) factory.getMethod("readObjectForSerialization", Class.class)
                    .invoke(factory.getMethod("getReflectionFactory").invoke(null), type);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(type.getName() + " can't be used without the module jdk.unsupported", e);
        }
    }
}
