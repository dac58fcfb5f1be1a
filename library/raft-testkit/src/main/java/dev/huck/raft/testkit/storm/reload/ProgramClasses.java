package dev.huck.raft.testkit.storm.reload;

import dev.huck.raft.api.Machine;
import dev.huck.raft.core.node.RaftNode;
import dev.huck.runtime.node.AbstractNode;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.security.CodeSource;
import java.util.HashSet;
import java.util.Set;

/**
 * Tells a user's classes from libraries. The user's classes are those in folders, and those in jars that share the
 * first two parts of their package name with the test. Libraries are loaded only once, because some have native code.
 */
final class ProgramClasses {
    private final ClassLoader loader;
    private final String location;
    private final String prefix;
    /** Huck's own modules, which are folders in Huck's build. */
    private final Set<String> shared = new HashSet<>();

    /** @param test the class that supplies the state machines */
    ProgramClasses(Class<?> test) {
        this.loader = test.getClassLoader();
        this.location = location(test);
        String[] parts = test.getName().split("\\.", 3);
        this.prefix = parts.length == 3 ? parts[0] + "." + parts[1] + "." : test.getName();
        for (Class<?> each : Set.of(Machine.class, RaftNode.class, AbstractNode.class, ProgramClasses.class)) {
            shared.add(location(each));
        }
        try {
            shared.add(location(original("dev.huck.json.Machines")));
        } catch (ClassNotFoundException e) {
            // The program does not use raft-json.
        }
    }

    ClassLoader loader() {
        return loader;
    }

    Class<?> original(String name) throws ClassNotFoundException {
        return Class.forName(name, false, loader);
    }

    boolean contains(Class<?> type) {
        String from = location(type);
        // On the module path, Huck's own programs could not use the internal packages from another class loader.
        return type.getName().startsWith("dev.huck.raft.api.internal.")
                || type.getName().startsWith("dev.huck.common.")
                || (!from.isEmpty()
                        && !shared.contains(from)
                        && (from.equals(location)
                                || (from.startsWith("file:") && from.endsWith("/"))
                                || type.getName().startsWith(prefix)));
    }

    private static String location(Class<?> type) {
        CodeSource source = type.getProtectionDomain().getCodeSource();
        return source == null || source.getLocation() == null
                ? ""
                : source.getLocation().toString();
    }

    static byte[] classFile(Class<?> type) {
        try (InputStream in = type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
            if (in == null) {
                throw new IllegalStateException(type.getName() + " has no class file");
            }
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
