package dev.huck.system.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.NullMarked;

/** Stands in for the kubelets of all machines, and for the cluster's DNS: gives each scheduled pod a network and a {@link PodRunner}. */
@NullMarked
final class Kubelet implements AutoCloseable {
    private final ControlPlane plane;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Map<String, PodRunner> runnersByUid = new ConcurrentHashMap<>();
    private final Map<String, String> addresses = new HashMap<>();
    private final Set<Future<?>> tasks = ConcurrentHashMap.newKeySet();
    private final List<String> entryPoint = new ArrayList<>();

    /** The names of the pods whose processes are killed and not restarted. */
    final Set<String> down = ConcurrentHashMap.newKeySet();

    Kubelet(ControlPlane plane) throws IOException {
        this.plane = plane;
        buildImage();
        // Without a version, the watch needs a feature that older releases of etcd lack.
        Process watch = plane.start(
                List.of("kubectl", "get", "--raw", "/api/v1/pods?watch=true&resourceVersion=0"), Redirect.PIPE);
        tasks.add(threads.submit(
                () -> watch.inputReader(UTF_8).lines().map(ControlPlane::parse).forEach(this::onPodEvent)));
    }

    /** Follows the Dockerfile's COPY instructions, with this build in place of the first stage. */
    private void buildImage() throws IOException {
        for (String line : Files.readAllLines(ControlPlane.PROJECT.resolve("Dockerfile"))) {
            if (line.startsWith("COPY --from=build ")) {
                List<String> words = List.of(line.split(" ", -1));
                String target = "image" + words.get(words.size() - 1);
                for (String word : words.subList(2, words.size() - 1)) {
                    Path source = ControlPlane.PROJECT.resolve(word.substring("/huck/".length()));
                    plane.run("mkdir -p %s; cp -RL '%s' %s"
                            .formatted(target, source + (Files.isDirectory(source) ? "/." : ""), target));
                }
            } else if (line.startsWith("ENTRYPOINT ")) {
                ControlPlane.parse(line.substring("ENTRYPOINT ".length()))
                        .forEach(word -> entryPoint.add(word.asText()));
            }
        }
    }

    private void onPodEvent(JsonNode event) {
        JsonNode pod = event.required("object");
        if (pod.required("spec").has("nodeName")) {
            PodRunner runner =
                    runnersByUid.computeIfAbsent(pod.at("/metadata/uid").asText(), unused -> start(pod));
            if (pod.path("metadata").has("deletionTimestamp")) {
                runner.delete(pod.at("/metadata/deletionGracePeriodSeconds").asInt());
            }
        }
    }

    private PodRunner start(JsonNode pod) {
        String name = pod.at("/metadata/name").asText();
        String address = addresses.computeIfAbsent(
                name, unused -> createNetwork(name, pod.at("/spec/subdomain").asText()));
        PodRunner runner = new PodRunner(plane, pod, address, entryPoint, down);
        tasks.add(threads.submit(runner));
        return runner;
    }

    private String createNetwork(String pod, String service) {
        int number = addresses.size() + 2;
        plane.run("pod=%s service=%s n=%d\n".formatted(pod, service, number) + """
                ip netns add $pod
                ip link add pod$n type veth peer name eth0 netns $pod
                ip link set pod$n master pods up
                ip -n $pod address add 10.77.0.$n/24 dev eth0
                ip -n $pod link set eth0 up
                ip -n $pod link set lo up
                [[ -z $service ]] || echo "10.77.0.$n $pod.$service.default.svc $pod.$service $service" >>hosts
                """);
        return "10.77.0." + number;
    }

    PodRunner runner(String pod) {
        return requireNonNull(
                runnersByUid.get(plane.get("pods/" + pod).at("/metadata/uid").asText()), pod);
    }

    /** Throws what a background task has thrown. */
    void checkTasks() throws Exception {
        for (Future<?> task : tasks) {
            if (task.isDone()) {
                task.get();
            }
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
