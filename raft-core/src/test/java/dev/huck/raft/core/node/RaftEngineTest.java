package dev.huck.raft.core.node;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Node;
import dev.huck.raft.api.spi.Providers;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;

class RaftEngineTest {
    @TempDir
    Path folder;

    @Test
    void classPathWithoutTheRuntimeNamesThatArtifact() throws Exception {
        URL[] jars = Stream.of(RaftEngine.class, Providers.class, Logger.class)
                .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
                .toArray(URL[]::new);
        ClassLoader usual = Thread.currentThread().getContextClassLoader();
        try (URLClassLoader loader = new URLClassLoader(jars, null)) {
            Thread.currentThread().setContextClassLoader(loader);
            Method all = loader.loadClass(Providers.class.getName()).getMethod("all", Class.class);
            Class<?> engine = loader.loadClass(Node.Engine.class.getName());
            Throwable failure = assertThrows(InvocationTargetException.class, () -> all.invoke(null, engine))
                    .getCause();
            assertTrue(failure.getMessage().endsWith("add the dependency dev.huck:raft-runtime"), failure::toString);
        } finally {
            Thread.currentThread().setContextClassLoader(usual);
        }
    }

    @Test
    void engineRecognizesItsDirectoryEvenIfFilesAreMissing() throws IOException {
        RaftEngine engine = new RaftEngine();
        assertFalse(engine.existsIn(folder.resolve("missing")));
        assertFalse(engine.existsIn(folder));
        Files.createDirectory(folder.resolve("lost+found"));
        assertFalse(engine.existsIn(folder));
        Files.createDirectory(folder.resolve("log"));
        assertTrue(engine.existsIn(folder));
    }
}
