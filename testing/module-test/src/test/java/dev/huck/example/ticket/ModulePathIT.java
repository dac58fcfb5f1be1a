package dev.huck.example.ticket;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.ProgramResult;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests a user's application, whose engine, log store and transport are found from their jars on the module path or
 * class path, without flags that open JDK internals.
 */
@Tag("long") // The test starts both JDKs itself, whichever JDK runs it.
class ModulePathIT {
    private static final String MAIN = "dev.huck.example.ticket.TicketProbe";

    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(ints = {17, 25})
    void applicationRunsWithJarsOnModulePath(int release) throws Exception {
        ProgramResult run = run(release, modulePath(jar -> true));
        assertEquals("ticket 1\n", run.out(), run.err());
        assertEquals(0, run.code());
        assertNoWarnings(run);
    }

    @ParameterizedTest
    @ValueSource(ints = {17, 25})
    void applicationRunsWithJarsOnClassPath(int release) throws Exception {
        ProgramResult run = run(release, classPath());
        assertEquals("ticket 1\n", run.out(), run.err());
        assertEquals(0, run.code());
        assertNoWarnings(run);
    }

    /** Without flags, JDK 25 warns about native access and continues. */
    @ParameterizedTest
    @ValueSource(ints = {17, 25})
    void applicationRunsWithoutJvmFlags(int release) throws Exception {
        ProgramResult modules = start(release, List.of(), modulePath(jar -> true));
        assertEquals("ticket 1\n", modules.out(), modules.err());
        assertEquals(0, modules.code());
        ProgramResult classes = start(release, List.of(), classPath());
        assertEquals("ticket 2\n", classes.out(), classes.err());
        assertEquals(0, classes.code());
    }

    @ParameterizedTest
    @ValueSource(ints = {17, 25})
    void ticketCounterSurvivesRestart(int release) throws Exception {
        assertEquals("ticket 1\n", run(release, modulePath(jar -> true)).out());
        assertEquals("ticket 2\n", run(release, classPath()).out());
        assertEquals("ticket 3\n", run(release, modulePath(jar -> true)).out());
    }

    @ParameterizedTest
    @ValueSource(ints = {17, 25})
    void memoryLogStoreIsUsedOnlyWhenNamed(int release) throws Exception {
        List<String> withoutDurable = modulePath(jar -> !jar.startsWith("log-"));
        ProgramResult unnamed = run(release, withoutDurable);
        assertNotEquals(0, unnamed.code());
        assertTrue(unnamed.err().contains("memory"), unnamed.err());
        assertEquals("", unnamed.out());

        ProgramResult named = run(release, withoutDurable, "memory");
        assertEquals("ticket 1\n", named.out(), named.err());
    }

    @ParameterizedTest
    @ValueSource(ints = {17, 25})
    void errorForUnknownLogStoreListsAvailableStores(int release) throws Exception {
        ProgramResult run = run(release, modulePath(jar -> true), "bolt");
        assertEquals(1, run.code(), run.err());
        assertTrue(
                run.err().contains("bolt")
                        && run.err().contains("lmdb")
                        && run.err().contains("memory"),
                run.err());
    }

    /** Chronicle needs JVM flags only when it is the selected log store, and the error names the missing flags. */
    @ParameterizedTest
    @ValueSource(ints = {17, 25})
    void chronicleLogStoreRunsWhenNamedAndGivenItsFlags(int release) throws Exception {
        ProgramResult refused = start(release, List.of(), modulePath(jar -> true), "chronicle");
        assertEquals(1, refused.code(), refused.err());
        assertTrue(refused.err().contains("--add-opens java.base/java.lang.reflect=chronicle.core"), refused.err());
        assertTrue(refused.err().contains("--add-exports java.base/sun.nio.ch=chronicle.core"), refused.err());

        List<String> withoutLmdb = modulePath(jar -> !jar.matches("(log-lmdb|lmdbjava|jnr|jffi|asm).*"));
        ProgramResult modules =
                start(release, chronicle(release, "chronicle.core", withoutLmdb), withoutLmdb, "chronicle");
        assertEquals("ticket 1\n", modules.out(), modules.err());
        assertNoWarnings(modules);
        List<String> withLmdb = modulePath(jar -> true);
        ProgramResult both = start(release, chronicle(release, "chronicle.core", withLmdb), withLmdb);
        assertEquals("ticket 2\n", both.out(), both.err());
        assertNoWarnings(both);
        ProgramResult classes = start(release, chronicle(release, "ALL-UNNAMED", classPath()), classPath());
        assertEquals("ticket 3\n", classes.out(), classes.err());
        assertNoWarnings(classes);
    }

    /** An application that names no engine, log store or transport keeps its defaults when more providers appear. */
    @Test
    void extraProvidersOnThePathDoNotChangeTheDefaults() throws Exception {
        ProgramResult before = run(17, classPath());
        assertEquals("ticket 1\n", before.out(), before.err());
        Path more = folder.resolve("more");
        Path services = Files.createDirectories(more.resolve("META-INF/services"));
        for (Map.Entry<Class<?>, Class<?>> provider : UnselectedProviders.PROVIDERS.entrySet()) {
            Files.writeString(
                    services.resolve(provider.getKey().getName()),
                    provider.getValue().getName());
        }
        URI classes = UnselectedProviders.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI();
        String path = String.join(
                File.pathSeparator, more.toString(), Path.of(classes).toString(), jars(jar -> true));
        ProgramResult there = run(17, List.of("-cp", path, MAIN));
        assertEquals("ticket 2\n", there.out(), there.err());
        folder = Files.createDirectory(folder.resolve("new"));
        ProgramResult fresh = run(17, List.of("-cp", path, MAIN));
        assertEquals("ticket 1\n", fresh.out(), fresh.err());
    }

    private static List<String> chronicle(int release, String module, List<String> launchArguments) {
        List<String> flags = new ArrayList<>(List.of(
                "--enable-native-access=" + (module.equals("ALL-UNNAMED") ? module : natives(launchArguments)),
                "--add-opens=java.base/java.lang.reflect=" + module,
                "--add-exports=java.base/sun.nio.ch=" + module,
                "--add-exports=java.base/jdk.internal.ref=" + module));
        if (release >= 23) {
            flags.add("--sun-misc-unsafe-memory-access=allow");
        }
        return flags;
    }

    private ProgramResult run(int release, List<String> launchArguments, String... backend) throws Exception {
        String natives = launchArguments.contains("-cp") ? "ALL-UNNAMED" : natives(launchArguments);
        return start(release, List.of("--enable-native-access=" + natives), launchArguments, backend);
    }

    private ProgramResult start(int release, List<String> flags, List<String> launchArguments, String... backend)
            throws Exception {
        Path java = InstalledJdks.java(release).orElse(null);
        if (java == null) {
            System.out.println(
                    "SKIPPED ModulePathIT on JDK " + release + ": none is found; set JAVA" + release + "_HOME");
            Assumptions.abort("no JDK " + release);
        }
        List<String> command = new ArrayList<>();
        command.add(java.toString());
        command.addAll(flags);
        command.addAll(launchArguments);
        command.add(folder.resolve("data").toString());
        command.addAll(List.of(backend));
        return ProgramResult.of(folder, command);
    }

    /** Returns the modules that need native access. The JVM warns if a named module is absent. */
    private static String natives(List<String> launchArguments) {
        return launchArguments.stream().anyMatch(part -> part.contains("log-lmdb"))
                ? "org.jnrproject.jffi,io.netty.common"
                : "io.netty.common";
    }

    /**
     * Asserts that standard error has no warnings, such as the JVM's about reflection, native access or Unsafe.
     * Messages about a missing SLF4J logger are allowed.
     */
    private static void assertNoWarnings(ProgramResult run) {
        List<String> complaints =
                run.err().lines().filter(line -> !line.contains("SLF4J")).toList();
        assertEquals(List.of(), complaints);
        assertFalse(run.err().contains("WARNING"), run.err());
    }

    private static List<String> modulePath(Predicate<String> jar) throws IOException {
        return List.of("-p", jars(jar), "-m", "dev.huck.example.ticket/" + MAIN);
    }

    private static List<String> classPath() throws IOException {
        return List.of("-cp", jars(jar -> true), MAIN);
    }

    private static String jars(Predicate<String> wanted) throws IOException {
        try (var jars = Files.list(Path.of(System.getProperty("huck.app.lib")))) {
            return jars.filter(jar -> wanted.test(jar.getFileName().toString()))
                    .map(Path::toString)
                    .sorted()
                    .collect(Collectors.joining(File.pathSeparator));
        }
    }
}
