package dev.huck.transport.redcon;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.spi.Protocol;
import dev.huck.raft.api.spi.Transport;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.module.Configuration;
import java.lang.module.ModuleFinder;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a program can add a protocol by putting its jar on the class path or on the module path. */
class ProtocolPluginLoadingTest {
    private static final String NAME = LineProtocol.class.getName();

    @TempDir
    Path folder;

    @Test
    void protocolOnTheClassPathIsServed() throws Exception {
        Path jar = jar(NAME);
        try (ChildFirstClassLoader path = new ChildFirstClassLoader(jar.toUri().toURL())) {
            assertServed(path);
        }
    }

    @Test
    void protocolOnTheModulePathIsServed() throws Exception {
        Path jar = jar(NAME);
        Configuration modules =
                ModuleLayer.boot().configuration().resolve(ModuleFinder.of(jar), ModuleFinder.of(), Set.of("lines"));
        ModuleLayer layer = ModuleLayer.boot()
                .defineModulesWithOneLoader(modules, getClass().getClassLoader());
        assertServed(layer.findLoader("lines"));
    }

    @Test
    void startupErrorNamesAProtocolThatCannotBeLoaded() throws Exception {
        try (ChildFirstClassLoader path =
                new ChildFirstClassLoader(jar("org.example.Missing").toUri().toURL())) {
            HuckException refused = assertThrows(HuckException.StartFailed.class, () -> open(path));
            assertTrue(refused.getMessage().startsWith("ERR a protocol can't be loaded: "), refused.getMessage());
            assertTrue(refused.getMessage().contains("org.example.Missing"), refused.getMessage());
        }
    }

    private static void assertServed(ClassLoader path) throws IOException {
        try (FakeEngine engine = new FakeEngine(true);
                Transport transport = open(path)) {
            transport.start(engine);
            try (RawSocketClient wire = new RawSocketClient(transport.address())) {
                assertEquals("hello\n", wire.ask(new LineProtocol().greeting() + "echo hello\n", 6));
            }
        }
    }

    private static Transport open(ClassLoader path) throws IOException {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(path);
        try {
            return new RedconProvider().open(TransportFixture.options().build());
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    /** Builds a jar with the test protocol and a service file that names the given provider. */
    private Path jar(String provider) throws IOException {
        Path jar = folder.resolve("lines.jar");
        Path classes = Path.of(LineProtocol.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .getPath());
        try (OutputStream out = Files.newOutputStream(jar);
                JarOutputStream entries = new JarOutputStream(out);
                DirectoryStream<Path> files = Files.newDirectoryStream(
                        classes.resolve(NAME.replace('.', '/')).getParent(), "LineProtocol*.class")) {
            for (Path file : files) {
                add(entries, classes.relativize(file).toString(), Files.readAllBytes(file));
            }
            add(entries, "META-INF/services/" + Protocol.class.getName(), provider.getBytes(UTF_8));
        }
        return jar;
    }

    private static void add(JarOutputStream entries, String name, byte[] bytes) throws IOException {
        entries.putNextEntry(new JarEntry(name));
        entries.write(bytes);
        entries.closeEntry();
    }

    /** Loads the protocol from the jar, although the parent class loader also has it among the test classes. */
    private static final class ChildFirstClassLoader extends URLClassLoader {
        ChildFirstClassLoader(URL jar) {
            super(new URL[] {jar}, ProtocolPluginLoadingTest.class.getClassLoader());
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            Class<?> known = findLoadedClass(name);
            if (known != null) {
                return known;
            }
            return name.startsWith(NAME) ? findClass(name) : super.loadClass(name, resolve);
        }
    }
}
