package dev.huck.guide;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.BackgroundProgram;
import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RepositoryPaths;
import dev.huck.harness.RequiredPrograms;
import dev.huck.json.Machines;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Read;
import dev.huck.raft.api.Write;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Constructor;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Gives the OpenAPI documents of the samples to Redocly's validator, to Hey API's generator, and to TypeScript's compiler. */
@Tag("long")
class GeneratedClientIT {
    private static final Path NODE_PROJECT = RepositoryPaths.resolve("examples/guide/src/test/node");
    private static final Path PACKAGES = NODE_PROJECT.resolve("node_modules");

    /** Without these variables, the validator would contact its makers. */
    private static final Map<String, String> OFFLINE =
            Map.of("REDOCLY_TELEMETRY", "off", "REDOCLY_SUPPRESS_UPDATE_NOTICE", "true");

    @TempDir
    Path folder;

    @BeforeEach
    void createProject() throws IOException {
        RequiredPrograms.require("node");
        if (!Files.isDirectory(PACKAGES)) {
            RequiredPrograms.skip("run npm ci in " + NODE_PROJECT);
        }
        for (String file : List.of("package.json", "tsconfig.json")) {
            Files.copy(NODE_PROJECT.resolve(file), folder.resolve(file));
        }
    }

    @Test
    void documentOfEachSampleIsValidAndYieldsAClientThatCompiles() throws Exception {
        Path ledger = compileLedger();
        try (URLClassLoader loader = new URLClassLoader(
                new URL[] {ledger.toUri().toURL()}, getClass().getClassLoader())) {
            Map<Class<?>, Class<?>> samples = findServices(ledger, loader);
            samples.putAll(findServices(RepositoryPaths.resolve("examples/guide/target/test-classes"), loader));
            assertTrue(samples.size() >= 15, samples.toString());
            for (Map.Entry<Class<?>, Class<?>> sample : samples.entrySet()) {
                try (TestCluster cluster = TestCluster.of(1, () -> newMachine(sample.getKey(), sample.getValue()))
                        .start()) {
                    generate(
                            cluster.node(0).address(), sample.getKey().getName().replaceAll("\\W", "-"));
                }
            }
        }
        compileTypeScript();
    }

    @Test
    void clientCallsEveryMethodAndMissesNothingWhenTheLeaderIsKilled() throws Exception {
        List<String> program = List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                Payments.class.getName());
        try (ClusterProcesses cluster = new ClusterProcesses(folder.resolve("nodes"))) {
            cluster.customizeWith(node -> node.program(program));
            generate(cluster.grow(3).awaitLeader().address(), "payments");
            Files.copy(NODE_PROJECT.resolve("client.ts"), folder.resolve("client.ts"));
            compileTypeScript();

            NodeProcess leader = cluster.awaitLeader();
            List<Object> command = new ArrayList<>(List.of("node", folder.resolve("out/client.js"), leader.address()));
            cluster.others(leader).forEach(follower -> command.add(follower.address()));
            try (BackgroundProgram client = new BackgroundProgram(folder, command.toArray())) {
                client.awaitText("paying and following");
                leader.kill();
                System.out.print(client.assertExits(0, "each payment and each event came once"));
            }
        }
    }

    private void generate(String address, String name) throws Exception {
        Path document = folder.resolve(name + ".json");
        try (InputStream served =
                URI.create("http://" + address + "/openapi.json").toURL().openStream()) {
            Files.copy(served, document);
        }
        run("@redocly/cli/bin/cli.js", "lint", "--config", NODE_PROJECT.resolve("redocly.yaml"), document);
        run("@hey-api/openapi-ts/bin/run.js", "--no-log-file", "-i", document, "-o", folder.resolve(name));
        assertTrue(Files.exists(folder.resolve(name).resolve("sdk.gen.ts")), name);
    }

    private void compileTypeScript() throws Exception {
        run("typescript-7/bin/tsc", "--project", folder, "--typeRoots", PACKAGES.resolve("@types"));
    }

    private void run(String script, Object... arguments) throws Exception {
        Object[] command = Stream.concat(Stream.of("node", PACKAGES.resolve(script)), Stream.of(arguments))
                .toArray();
        try (BackgroundProgram program = new BackgroundProgram(folder, OFFLINE, command)) {
            program.assertExits(0, "");
        }
    }

    /** Compiles the ledger's service without the annotation that would need Spring. */
    private Path compileLedger() throws IOException {
        Path classes = Files.createDirectory(folder.resolve("ledger"));
        String source = Files.readString(
                RepositoryPaths.resolve("examples/ledger/src/main/java/dev/huck/example/ledger/Ledger.java"));
        Path file = Files.writeString(classes.resolve("Ledger.java"), source.replaceAll(".*HuckService.*", ""));
        assertEquals(
                0,
                ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-parameters", "-d", classes.toString(), file.toString()));
        return classes;
    }

    /** Returns each interface of a service among the class files, with a class that implements it. */
    private static Map<Class<?>, Class<?>> findServices(Path classes, ClassLoader loader)
            throws IOException, ClassNotFoundException {
        Map<Class<?>, Class<?>> services = new LinkedHashMap<>();
        try (Stream<Path> files = Files.walk(classes)) {
            for (Path file : files.filter(each -> each.toString().endsWith(".class"))
                    .sorted()
                    .toList()) {
                String name = classes.relativize(file)
                        .toString()
                        .replace(".class", "")
                        .replace('/', '.');
                Class<?> type = Class.forName(name, false, loader);
                if (Stream.of(type.getDeclaredConstructors()).anyMatch(each -> each.getParameterCount() == 0)) {
                    Stream.of(type.getInterfaces())
                            .filter(GeneratedClientIT::isService)
                            .forEach(service -> services.putIfAbsent(service, type));
                }
            }
        }
        return services;
    }

    private static boolean isService(Class<?> type) {
        return Stream.of(type.getMethods())
                .anyMatch(method -> method.isAnnotationPresent(Write.class) || method.isAnnotationPresent(Read.class));
    }

    private static <T> Machine newMachine(Class<T> service, Class<?> state) {
        try {
            Constructor<?> constructor = state.getDeclaredConstructor();
            constructor.setAccessible(true);
            return Machines.of(service, service.cast(constructor.newInstance()));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
