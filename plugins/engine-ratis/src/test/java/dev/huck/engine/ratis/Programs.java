package dev.huck.engine.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.Machine;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;
import javax.tools.ToolProvider;

/** Compiles the releases of a typed service, so that their classes keep their names as in a real change. */
final class Programs {
    private Programs() {}

    /** Compiles the source of one top-level type, and returns the loader of its classes. */
    static ClassLoader compile(Path parent, String name, String source) throws IOException {
        Path folder = Files.createTempDirectory(parent, "program");
        Path file = Files.writeString(folder.resolve(name + ".java"), source);
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        int status = ToolProvider.getSystemJavaCompiler()
                .run(null, errors, errors, "-parameters", "-proc:none", "-cp", classPath(), file.toString());
        assertEquals(0, status, () -> errors.toString(StandardCharsets.UTF_8));
        return new URLClassLoader(new URL[] {folder.toUri().toURL()}, Programs.class.getClassLoader());
    }

    /** Returns an instance of the class {@code Factory} within a compiled type. */
    @SuppressWarnings("unchecked") // the sources declare the type
    static Supplier<Machine> factory(ClassLoader program, String name) {
        try {
            return (Supplier<Machine>)
                    program.loadClass(name + "$Factory").getConstructor().newInstance();
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(name + " has no factory", e);
        }
    }

    private static String classPath() {
        return System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
    }
}
