package dev.huck.engine.ratis;

import static org.junit.jupiter.api.Assertions.assertSame;

import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Initializes the engine in a class loader of its own, because Ratis installs its handler once for each loader. */
class UncaughtExceptionHandlerTest {
    @Test
    void applicationKeepsItsHandlerWhenRatisIsInitialized() throws Exception {
        List<URL> classPath = new ArrayList<>();
        for (String path : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            classPath.add(Path.of(path).toUri().toURL());
        }
        Thread.UncaughtExceptionHandler before = Thread.getDefaultUncaughtExceptionHandler();
        Thread.UncaughtExceptionHandler own = (thread, e) -> {};
        Thread.setDefaultUncaughtExceptionHandler(own);
        try (URLClassLoader loader =
                new URLClassLoader(classPath.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            for (String name : List.of(
                    RatisEngine.class.getName(),
                    RatisServer.class.getName(),
                    "org.apache.ratis.util.ExitUtils$States")) {
                Class.forName(name, true, loader);
                assertSame(own, Thread.getDefaultUncaughtExceptionHandler(), "after " + name);
            }
        } finally {
            Thread.setDefaultUncaughtExceptionHandler(before);
        }
    }
}
