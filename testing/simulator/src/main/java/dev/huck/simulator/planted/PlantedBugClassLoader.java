package dev.huck.simulator.planted;

import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Loads a second copy of the engine and the simulator, with some classes replaced. All other classes are shared.
 */
final class PlantedBugClassLoader extends ClassLoader {
    private final Map<String, byte[]> replaced;
    private final ClassLoader original;

    PlantedBugClassLoader(Map<String, byte[]> replaced, ClassLoader original) {
        super(original);
        this.replaced = replaced;
        this.original = original;
    }

    private static boolean isOwn(String name) {
        return name.startsWith("dev.huck.raft.core.")
                || name.startsWith("dev.huck.runtime.")
                || name.startsWith("dev.huck.simulator.")
                || name.startsWith("dev.huck.raft.testkit.");
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!isOwn(name)) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded != null ? loaded : define(name);
        }
    }

    private Class<?> define(String name) throws ClassNotFoundException {
        byte[] bytes = replaced.get(name);
        if (bytes == null) {
            bytes = originalBytes(name);
        }
        if (bytes == null) {
            throw new ClassNotFoundException(name);
        }
        return defineClass(name, bytes, 0, bytes.length);
    }

    private byte @Nullable [] originalBytes(String name) throws ClassNotFoundException {
        try (InputStream in = original.getResourceAsStream(name.replace('.', '/') + ".class")) {
            return in == null ? null : in.readAllBytes();
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }
}
