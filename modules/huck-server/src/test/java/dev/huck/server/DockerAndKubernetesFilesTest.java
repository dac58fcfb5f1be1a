package dev.huck.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.Yaml;

/**
 * Checks that the Dockerfile, the Compose file and the Kubernetes manifest are well-formed, and that a node accepts
 * their settings.
 */
@Tag("ci")
class DockerAndKubernetesFilesTest {
    private static final Path PROJECT = Path.of(System.getProperty("huck.home"));

    /** Returns the arguments that the image's entry point adds to a container's command. */
    private static List<String> entryPoint() throws IOException {
        String dockerfile = Files.readString(PROJECT.resolve("Dockerfile"));
        List<Object> words = list(new Yaml()
                .load(dockerfile
                        .lines()
                        .filter(line -> line.startsWith("ENTRYPOINT "))
                        .findFirst()
                        .orElseThrow()
                        .substring("ENTRYPOINT ".length())));
        assertTrue(Files.isExecutable(PROJECT.resolve("bin/coordinator")));
        assertEquals("/opt/huck/bin/coordinator", words.get(0));
        return words.stream().skip(1).map(String::valueOf).toList();
    }

    @SuppressWarnings("unchecked")
    private static Map<String, Object> map(Object value) {
        return (Map<String, Object>) value;
    }

    @SuppressWarnings("unchecked")
    private static List<Object> list(Object value) {
        return (List<Object>) value;
    }

    private static String settings(Object command, Map<String, String> environment) throws IOException {
        List<String> line = new ArrayList<>(entryPoint());
        list(command).forEach(word -> line.add(String.valueOf(word)));
        line.add("--print-config");
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        PrintStream print = new PrintStream(out, true, UTF_8);
        ServerRunner program = new ServerRunner(
                HuckServer.of("coordinator", EmptyMachine::new), environment, print, print, (options, machine) -> {
                    throw new AssertionError("a node was opened");
                });
        assertEquals(0, program.run(line.toArray(String[]::new)), () -> out.toString(UTF_8));
        return out.toString(UTF_8);
    }

    @Test
    void composeFileDefinesThreeNodesThatDifferOnlyInTheirNames() throws IOException {
        Map<String, Object> file = map(new Yaml().load(Files.readString(PROJECT.resolve("compose.yaml"))));
        Map<String, Object> services = map(file.get("services"));
        assertEquals(3, services.size());
        for (Map.Entry<String, Object> service : services.entrySet()) {
            Map<String, Object> node = map(service.getValue());
            String settings = settings(
                    node.get("command"),
                    map(node.get("environment")).entrySet().stream()
                            .collect(Collectors.toMap(Map.Entry::getKey, each -> String.valueOf(each.getValue()))));
            assertTrue(settings.contains("\nexpect 3 "), settings);
            assertTrue(settings.contains("\nadvertise " + service.getKey() + ":7481 "), settings);
            assertEquals(List.of(service.getKey() + ":/data"), node.get("volumes"));
            assertTrue(map(file.get("volumes")).containsKey(service.getKey()));
            assertTrue(
                    String.valueOf(node.get("ports")).startsWith("[127.0.0.1:"), "open to others without a password");
        }
    }

    @Test
    void dockerComposeAcceptsTheComposeFile() throws IOException {
        assumeTrue(isOnPath("docker-compose"), "no docker-compose on the PATH");
        Process compose = new ProcessBuilder("docker-compose", "--file", "compose.yaml", "config", "--quiet")
                .directory(PROJECT.toFile())
                .redirectErrorStream(true)
                .start();
        String said = new String(compose.getInputStream().readAllBytes(), UTF_8);
        assertEquals(0, compose.onExit().join().exitValue(), said);
    }

    private static boolean isOnPath(String program) {
        return Stream.of(System.getenv("PATH").split(File.pathSeparator))
                .anyMatch(folder -> Files.isExecutable(Path.of(folder, program)));
    }

    private static Map<String, Object> statefulSetSpec() throws IOException {
        String yaml = Files.readString(PROJECT.resolve("deploy/kubernetes/huck.yaml"));
        Map<String, Object> set = StreamSupport.stream(new Yaml().loadAll(yaml).spliterator(), false)
                .map(DockerAndKubernetesFilesTest::map)
                .filter(each -> each.get("kind").equals("StatefulSet"))
                .findFirst()
                .orElseThrow();
        return map(set.get("spec"));
    }

    private static Map<String, Object> container(Map<String, Object> spec) {
        Map<String, Object> pod = map(map(spec.get("template")).get("spec"));
        return map(list(pod.get("containers")).get(0));
    }

    @Test
    void kubernetesPodsReserveTheirMemoryAndHaveTimeToLoadTheirData() throws IOException {
        Map<String, Object> container = container(statefulSetSpec());
        Map<String, Object> requests = map(map(container.get("resources")).get("requests"));
        assertTrue(requests.containsKey("cpu") && requests.containsKey("memory"), requests.toString());
        assertEquals(
                Map.of("memory", requests.get("memory")),
                map(container.get("resources")).get("limits"));
        Map<String, Object> startup = map(container.get("startupProbe"));
        assertEquals(map(container.get("livenessProbe")).get("httpGet"), startup.get("httpGet"));
        assertEquals(30 * 60, (int) startup.get("periodSeconds") * (int) startup.get("failureThreshold"));
    }

    /** Grafana's shortest rate window is four times its default scrape interval of 15 seconds. */
    @Test
    void prometheusScrapesAsOftenAsGrafanaAssumes() throws IOException {
        Map<String, Object> config =
                map(new Yaml().load(Files.readString(PROJECT.resolve("deploy/prometheus/prometheus.yml"))));
        assertEquals("15s", map(list(config.get("scrape_configs")).get(0)).get("scrape_interval"));
    }

    @Test
    void kubernetesPodsExpectAsManyNodesAsThereAreReplicas() throws IOException {
        Map<String, Object> spec = statefulSetSpec();
        Map<String, Object> container = container(spec);
        Map<String, String> environment = new TreeMap<>();
        for (Object each : list(container.get("env"))) {
            Map<String, Object> variable = map(each);
            String value = String.valueOf(variable.getOrDefault("value", "huck-0"));
            environment.put(
                    String.valueOf(variable.get("name")),
                    value.replace("$(HUCK_ID)", environment.getOrDefault("HUCK_ID", "")));
        }
        String settings = settings(container.get("args"), environment);
        assertTrue(settings.contains("\nexpect " + spec.get("replicas") + " "), settings);
        assertTrue(settings.contains("\nadvertise huck-0.huck:7481 "), settings);
    }

    @Test
    void backupPatchSendsBackupsToTheSharedVolume() throws IOException {
        Map<String, Object> patch = map(kubernetesFile("backup-patch.yaml").get("spec"));
        Map<String, Object> container = container(patch);
        assertEquals(container(statefulSetSpec()).get("name"), container.get("name"));
        Map<String, Object> mount = map(list(container.get("volumeMounts")).get(0));
        Map<String, Object> variable = map(list(container.get("env")).get(0));
        String settings = settings(
                List.of("--insecure"),
                Map.of(String.valueOf(variable.get("name")), String.valueOf(variable.get("value"))));
        assertTrue(settings.contains("\nbackup-dir " + mount.get("mountPath") + " "), settings);

        Map<String, Object> claim = kubernetesFile("backup-claim.yaml");
        assertEquals(List.of("ReadWriteMany"), map(claim.get("spec")).get("accessModes"));
        Map<String, Object> pod = map(map(patch.get("template")).get("spec"));
        Map<String, Object> volume = map(list(pod.get("volumes")).get(0));
        assertEquals(mount.get("name"), volume.get("name"));
        assertEquals(
                map(claim.get("metadata")).get("name"),
                map(volume.get("persistentVolumeClaim")).get("claimName"));
    }

    private static Map<String, Object> kubernetesFile(String name) throws IOException {
        return map(new Yaml().load(Files.readString(PROJECT.resolve("deploy/kubernetes/" + name))));
    }

    /** A node verifies the name by which it reaches another node, and a new pod reaches the others by {@code --join}. */
    @Test
    void certificateOfTheManualNamesTheJoinHostAndEveryPod() throws IOException {
        String manifest = Files.readString(PROJECT.resolve("deploy/kubernetes/huck.yaml"));
        List<String> needed = new ArrayList<>(List.of("DNS:" + firstGroup("--join, \"(.*?):", manifest)));
        String domain = firstGroup("\\$\\(HUCK_ID\\)(.*?):", manifest);
        for (int pod = 0; pod < Integer.parseInt(firstGroup("replicas: (\\d+)", manifest)); pod++) {
            needed.add("DNS:huck-" + pod + domain);
        }
        String manual = Files.readString(PROJECT.resolve("deploy/kubernetes/README.md"));
        needed.removeAll(List.of(firstGroup("subjectAltName=(.*?)\"", manual).split(",")));
        assertEquals(List.of(), needed);
    }

    private static String firstGroup(String pattern, String text) {
        Matcher matcher = Pattern.compile(pattern).matcher(text);
        assertTrue(matcher.find(), pattern);
        return matcher.group(1);
    }
}
