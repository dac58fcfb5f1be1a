package dev.huck.spring;

import static dev.huck.spring.TestApplication.assertContains;
import static dev.huck.spring.TestApplication.node;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.Await;
import dev.huck.harness.BackgroundProgram;
import dev.huck.harness.ProgramResult;
import dev.huck.json.Machines;
import dev.huck.json.Table;
import dev.huck.metrics.HuckMetrics;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.ForwardingMachine;
import dev.huck.raft.api.Health;
import dev.huck.raft.api.LeaderTask;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.admin.Role;
import dev.huck.raft.testkit.cluster.Ports;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.actuate.health.Status;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.ssl.SslBundleRegistry;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.web.context.WebServerGracefulShutdownLifecycle;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;

class NodeApplicationTest {
    @TempDir
    Path folder;

    private static Status health(ApplicationContext application) {
        return application.getBean(HealthIndicator.class).health().getStatus();
    }

    private static boolean isReady(ApplicationContext application) {
        return application.getBean(ApplicationAvailability.class).getReadinessState()
                == ReadinessState.ACCEPTING_TRAFFIC;
    }

    static class Observed {
        final List<String> spans = new CopyOnWriteArrayList<>();

        @Bean
        ObservationRegistry observations() {
            ObservationRegistry registry = ObservationRegistry.create();
            registry.observationConfig().observationHandler(context -> true).observationFilter(context -> {
                spans.add(context.getContextualName());
                return context;
            });
            return registry;
        }
    }

    @Test
    void serviceIsObservedAndMeasuredAndSurvivesRestart() throws Exception {
        String address = "--huck.node.address=127.0.0.1:" + Ports.free();
        for (int run = 1; run <= 2; run++) {
            try (var application = node(folder, Counter.InDefaultGroup.class, Observed.class)
                    .lazyInitialization(run == 2)
                    .run(address)) {
                assertTrue(application.getBeanFactory().containsSingleton("huckNode"));
                assertEquals(run, application.getBean(Counter.class).increment());
                Await.until(
                        "the span",
                        () -> application.getBean(Observed.class).spans.equals(List.of("Counter.increment")));
                assertEquals(
                        run, application.getBean(Client.class).as(Counter.class).value());
                SimpleMeterRegistry meters = new SimpleMeterRegistry();
                application.getBean(HuckMetrics.class).bindTo(meters);
                assertEquals(1, meters.get("huck.has.leader").gauge().value());
            }
        }
    }

    @HuckService
    static class InTable implements Counter {
        private final Table<Long, String> numbers = Table.create();

        @Override
        public long increment() {
            numbers.put(value() + 1, "counted");
            return value();
        }

        @Override
        public long value() {
            return numbers.size();
        }
    }

    @Test
    @Tag("ci")
    void propertyMovesTheTablesToTheDiskAndBack() {
        String address = "--huck.node.address=127.0.0.1:" + Ports.free();
        long count = 0;
        for (String store : List.of("rocksdb", "rocksdb", "heap")) {
            try (var application = node(folder, InTable.class)
                    .run(address, "--huck.node.table-store=" + store, "--huck.node.table-store-memory-bytes=32MB")) {
                assertEquals(++count, application.getBean(Counter.class).increment());
                assertEquals(store.equals("rocksdb"), Files.exists(folder.resolve("state.tables-rocksdb")));
            }
        }
    }

    @HuckService
    static class Bare extends ForwardingMachine {
        Bare() {
            super(Machines.of(Counter.class, new Counter.Plain()));
        }
    }

    static class Customizer implements HuckOptionsCustomizer {
        @Override
        public void customize(Options.Builder options) {
            options.id("customized");
        }
    }

    @Test
    void bareMachineRunsWithCustomizedOptions() {
        try (var application = node(folder, Bare.class, Customizer.class).run("--huck.node.id=property")) {
            assertEquals(1, application.getBean(Client.class).as(Counter.class).increment());
            assertEquals("customized", application.getBean(Node.class).status().id());
        }
    }

    @Test
    void blockedNodeIsNotLiveAndHealthyNodeDoesNotOverruleApplication() {
        for (boolean isHealthy : List.of(true, false)) {
            var availability =
                    new NodeAvailability(() -> new Health(List.of(new Health.Check(Health.THREADS, isHealthy, ""))));
            availability.onApplicationEvent(new AvailabilityChangeEvent<>(this, LivenessState.CORRECT));
            availability.onApplicationEvent(new AvailabilityChangeEvent<>(this, ReadinessState.REFUSING_TRAFFIC));
            assertEquals(isHealthy ? LivenessState.CORRECT : LivenessState.BROKEN, availability.getLivenessState());
            assertEquals(ReadinessState.REFUSING_TRAFFIC, availability.getReadinessState());
        }
    }

    /** Acts as a web server, a leader task and a bean that needs the node until its destruction. */
    static class StopOrder implements SmartLifecycle, LeaderTask, DisposableBean {
        final List<String> steps = new CopyOnWriteArrayList<>();
        final Counter counter;

        StopOrder(Counter counter) {
            this.counter = counter;
        }

        @Override
        public void run(Client client, long term) throws InterruptedException {
            steps.add("task runs");
            try {
                new CountDownLatch(1).await();
            } finally {
                steps.add("task ends " + counter.increment());
            }
        }

        @Override
        public void start() {
            steps.add("server starts " + counter.increment());
        }

        @Override
        public void stop() {
            steps.add("server stops " + counter.increment());
        }

        @Override
        public boolean isRunning() {
            return !steps.isEmpty();
        }

        @Override
        public int getPhase() {
            return WebServerGracefulShutdownLifecycle.SMART_LIFECYCLE_PHASE;
        }

        @Override
        public void destroy() {
            steps.add("destroyed " + counter.increment());
        }
    }

    @Test
    void webServerThenTasksThenBeansThenNodeStop() throws Exception {
        List<String> steps;
        Node node;
        try (var application =
                node(folder, Counter.InDefaultGroup.class, StopOrder.class).run()) {
            steps = application.getBean(StopOrder.class).steps;
            node = application.getBean(Node.class);
            Await.until("the task", () -> steps.contains("task runs"));
        }
        assertEquals(List.of("server starts 1", "task runs", "server stops 2", "task ends 3", "destroyed 4"), steps);
        assertEquals(Role.SHUTDOWN, node.status().role());
    }

    @ImportHuckProxy(Counter.class)
    @ImportHuckProxy(value = Counter.class, group = "${tenant:other}")
    record TwoProxies(
            @Qualifier("default") Counter first,
            @Qualifier("other") Counter second) {}

    @Test
    @Tag("ci")
    void nodesFormClusterWithGroupsAndAreReadyOnlyWithQuorum() throws Exception {
        String one = "127.0.0.1:" + Ports.free();
        String two = "127.0.0.1:" + Ports.free();
        try (var first = member(one, one + "," + two)) {
            assertFalse(isReady(first));
            assertEquals(Status.DOWN, health(first));
            try (var second = member(two, one + "," + two);
                    var client = TestApplication.with(TwoProxies.class).run("--huck.client.nodes=" + one)) {
                Await.until("readiness", () -> isReady(first) && isReady(second));
                assertEquals(Status.UP, health(first));
                assertEquals(1, first.getBean(TwoProxies.class).second().increment());
                assertEquals(2, second.getBean(TwoProxies.class).second().increment());
                assertEquals(2, client.getBean(TwoProxies.class).second().value());
                assertEquals(0, client.getBean(TwoProxies.class).first().value());
            }
            Await.until("the loss of the quorum", () -> !isReady(first));
        }
    }

    private ConfigurableApplicationContext member(String address, String all) {
        return node(
                        folder.resolve(address.split(":")[1]),
                        Counter.InDefaultGroup.class,
                        Counter.InOtherGroup.class,
                        TwoProxies.class)
                .run(
                        "--huck.node.address=" + address,
                        "--huck.node.join=" + all,
                        "--huck.node.expect=2",
                        "--huck.node.group-replicas=2");
    }

    @Test
    @Tag("ci")
    void clientLogsInOverTlsFromBundleThatCanBeRenewed() throws Exception {
        Map<String, Object> bundles = new HashMap<>(bundle("old"));
        bundles.putAll(bundle("new"));
        try (var server = node(folder.resolve("node"), Counter.InDefaultGroup.class)
                        .properties(bundles)
                        .run("--huck.node.ssl-bundle=old", "--huck.node.password=p@ss word");
                var client = TestApplication.with(Counter.InDefaultGroup.class)
                        .properties(bundles)
                        .run(
                                "--huck.client.nodes="
                                        + server.getBean(Node.class).address(),
                                "--huck.client.ssl-bundle=new",
                                "--huck.client.password=p@ss word")) {
            assertFalse(client.containsBean("huckNode"));
            assertEquals(1, server.getBean(Counter.class).increment());
            assertEquals(Status.DOWN, health(client));
            server.getBean(SslBundleRegistry.class)
                    .updateBundle("old", server.getBean(SslBundles.class).getBundle("new"));
            Await.until("the new certificate", () -> health(client).equals(Status.UP));
            assertEquals(2, client.getBean(Counter.class).increment());
        }
    }

    private Map<String, String> bundle(String name) throws Exception {
        String store = folder.resolve(name + ".p12").toString();
        ProgramResult result = ProgramResult.of(
                folder,
                List.of(
                        System.getProperty("java.home") + "/bin/keytool",
                        "-genkeypair",
                        "-keyalg",
                        "EC",
                        "-dname",
                        "CN=" + name,
                        "-ext",
                        "san=ip:127.0.0.1",
                        "-keystore",
                        store,
                        "-storepass",
                        "secret"));
        assertEquals(0, result.code(), result.toString());
        String prefix = "spring.ssl.bundle.jks." + name;
        return Map.of(
                prefix + ".keystore.location",
                store,
                prefix + ".keystore.password",
                "secret",
                prefix + ".truststore.location",
                store,
                prefix + ".truststore.password",
                "secret");
    }

    @Test
    @Tag("ci")
    void applicationEndsWithErrorCodeWhenItsNodeFails() throws Exception {
        try (BackgroundProgram application = new BackgroundProgram(
                folder,
                System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                TestApplication.class.getName(),
                "--huck.node.directory=" + folder.resolve("node"),
                "--huck.node.address=127.0.0.1:0",
                "--huck.node.join=127.0.0.1:" + Ports.free(),
                "--huck.node.join-timeout=2s")) {
            assertContains("the beans are destroyed", application.assertExits(3, "because its node has failed"));
        }
    }
}
