package dev.huck.system.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Runs a pod's command, probes and preStop hook as processes, with the pod's timeouts, and reports the pod's status. */
@NullMarked
final class PodRunner implements Callable<Boolean> {
    private final ControlPlane plane;
    private final JsonNode pod;
    private final JsonNode container;
    private final String name;
    private final String uid;
    private final String address;
    private final List<String> command = new ArrayList<>();
    private final Set<String> down;
    private final List<String> containerPrefix = new ArrayList<>();
    private volatile Instant killTime = Instant.MAX;
    private volatile long pid;
    private String reportedStatus = "";

    PodRunner(ControlPlane plane, JsonNode pod, String address, List<String> entryPoint, Set<String> down) {
        this.plane = plane;
        this.pod = pod;
        this.address = address;
        this.down = down;
        container = pod.at("/spec/containers/0");
        name = pod.at("/metadata/name").asText();
        uid = pod.at("/metadata/uid").asText();
        command.addAll(container.has("command") ? words(container.path("command")) : entryPoint);
        command.addAll(words(container.path("args")));
    }

    long pid() {
        return pid;
    }

    synchronized void delete(int graceSeconds) {
        Instant time = Instant.now().plusSeconds(graceSeconds);
        if (time.isBefore(killTime)) {
            killTime = time;
        }
    }

    private boolean isDeleted() {
        return !killTime.equals(Instant.MAX);
    }

    @Override
    public Boolean call() throws InterruptedException {
        prepareContainer();
        boolean hasFinished = false;
        while (!isDeleted()) {
            if (!hasFinished && !down.contains(name)) {
                int exitCode = runContainer();
                hasFinished = pod.at("/spec/restartPolicy").asText().equals("Never");
                report(!hasFinished ? "Running" : exitCode == 0 ? "Succeeded" : "Failed", false);
            }
            Thread.sleep(500);
        }
        plane.request(
                "pods/" + name,
                "-X DELETE --json '{\"gracePeriodSeconds\":0,\"preconditions\":{\"uid\":\"" + uid + "\"}}'");
        return hasFinished;
    }

    private int runContainer() throws InterruptedException {
        Process process = execute(command);
        pid = process.pid();
        Probe startup = new Probe("startupProbe", false);
        Probe liveness = new Probe("livenessProbe", true);
        Probe readiness = new Probe("readinessProbe", false);
        while (!process.waitFor(200, TimeUnit.MILLISECONDS)) {
            if (down.contains(name)) {
                ControlPlane.kill(process);
            } else if (isDeleted()) {
                stop(process, Instant.MAX);
            } else if (startup.isPassing || startup.check()) {
                report("Running", readiness.check());
                if (!liveness.check()) {
                    int grace = liveness.spec
                            .path("terminationGracePeriodSeconds")
                            .asInt(pod.at("/spec/terminationGracePeriodSeconds").asInt());
                    stop(process, Instant.now().plusSeconds(grace));
                }
            }
        }
        return process.exitValue();
    }

    private void stop(Process process, Instant deadline) throws InterruptedException {
        if (container.has("lifecycle")) {
            awaitOrKill(execute(words(container.at("/lifecycle/preStop/exec/command"))), deadline);
        }
        process.destroy();
        awaitOrKill(process, deadline);
    }

    private void awaitOrKill(Process process, Instant deadline) throws InterruptedException {
        while (!process.waitFor(200, TimeUnit.MILLISECONDS)) {
            if (Instant.now().isAfter(deadline) || Instant.now().isAfter(killTime)) {
                ControlPlane.kill(process);
            }
        }
    }

    private void report(String phase, boolean isReady) {
        String status = """
                {"metadata":{"uid":"%s"},"status":{"phase":"%s","conditions":[{"type":"Ready","status":"%s"}]}}
                """.formatted(uid, phase, isReady ? "True" : "False");
        if (!status.equals(reportedStatus)) {
            plane.request(
                    "pods/" + name + "/status",
                    "-X PATCH -H 'Content-Type: application/merge-patch+json' -d '" + status + "'");
            reportedStatus = status;
        }
    }

    private Process execute(List<String> words) {
        return plane.start(
                Stream.concat(containerPrefix.stream(), words.stream()).toList(), plane.log(name));
    }

    private void prepareContainer() {
        containerPrefix.addAll(List.of(
                "nsenter",
                "--net=/run/netns/" + name,
                "unshare",
                "--mount",
                ControlPlane.RESOURCES + "/container.sh",
                pod.at("/spec/securityContext/runAsUser").asText()));
        plane.run("ls image/opt").lines().forEach(each -> containerPrefix.add("image/opt/" + each + ":/opt/" + each));
        if (!container.at("/securityContext/readOnlyRootFilesystem").asBoolean()) {
            containerPrefix.add(createFolder(uid + "-root") + ":/tmp");
        }
        Map<String, String> volumes = new HashMap<>();
        pod.at("/spec/volumes")
                .forEach(volume -> volumes.put(volume.path("name").asText(), createVolume(volume)));
        for (JsonNode mount : container.path("volumeMounts")) {
            containerPrefix.add(volumes.get(mount.path("name").asText()) + ":"
                    + mount.path("mountPath").asText());
        }
        containerPrefix.add("--");
        for (JsonNode source : container.path("envFrom")) {
            plane.get("secrets/" + source.at("/secretRef/name").asText())
                    .path("data")
                    .properties()
                    .forEach(each -> containerPrefix.add(each.getKey() + "=" + decode(each.getValue())));
        }
        for (JsonNode variable : container.path("env")) {
            String value = valueOf(variable);
            if (value != null) {
                containerPrefix.add(variable.path("name").asText() + "=" + value);
            }
        }
    }

    private @Nullable String valueOf(JsonNode variable) {
        JsonNode secret = variable.at("/valueFrom/secretKeyRef");
        if (!secret.isMissingNode()) {
            JsonNode value = plane.get("secrets/" + secret.path("name").asText())
                    .path("data")
                    .get(secret.path("key").asText());
            return value == null ? null : decode(value);
        }
        return switch (variable.at("/valueFrom/fieldRef/fieldPath").asText()) {
            case "" -> variable.path("value").asText().replace("$(HUCK_ID)", name);
            case "metadata.name" -> name;
            case "metadata.labels['topology.kubernetes.io/zone']" ->
                pod.at("/metadata/labels/topology.kubernetes.io~1zone").asText();
            default -> throw new AssertionError(variable);
        };
    }

    private String createVolume(JsonNode volume) {
        if (volume.has("persistentVolumeClaim")) {
            String claim = volume.at("/persistentVolumeClaim/claimName").asText();
            return createFolder(plane.get("persistentvolumeclaims/" + claim)
                    .at("/spec/volumeName")
                    .asText());
        }
        String folder = createFolder(uid + "-" + volume.path("name").asText());
        if (volume.has("secret")) {
            plane.get("secrets/" + volume.at("/secret/secretName").asText())
                    .path("data")
                    .properties()
                    .forEach(file ->
                            plane.run("base64 -d <<<%s >%s/%s".formatted(file.getValue(), folder, file.getKey())));
            plane.run("chmod %o %s/*".formatted(volume.at("/secret/defaultMode").asInt(), folder));
        } else if (volume.has("projected")) {
            plane.run(
                    "cp certs/apiserver.crt %1$s/ca.crt; echo default >%1$s/namespace; kubectl create token %2$s >%1$s/token"
                            .formatted(folder, pod.at("/spec/serviceAccountName")));
        }
        return folder;
    }

    private String createFolder(String folder) {
        plane.run("install -d -m 2775 -g %s volumes/%s".formatted(pod.at("/spec/securityContext/fsGroup"), folder));
        return "volumes/" + folder;
    }

    private static String decode(JsonNode base64) {
        return new String(Base64.getDecoder().decode(base64.asText()), UTF_8);
    }

    private static List<String> words(JsonNode array) {
        return array.valueStream().map(JsonNode::asText).toList();
    }

    private final class Probe {
        private final JsonNode spec;
        private boolean isPassing;
        private int failures;
        private Instant due = Instant.MIN;

        Probe(String kind, boolean isPassingAtFirst) {
            spec = container.path(kind);
            isPassing = isPassingAtFirst || spec.isMissingNode();
        }

        boolean check() {
            if (!spec.isMissingNode() && Instant.now().isAfter(due)) {
                due = Instant.now().plusSeconds(spec.path("periodSeconds").asInt());
                String request = "curl -fsk -m %s %s://%s:%s%s"
                        .formatted(
                                spec.path("timeoutSeconds"),
                                spec.at("/httpGet/scheme"),
                                address,
                                container.at("/ports/0/containerPort"),
                                spec.at("/httpGet/path"));
                failures = plane.attempt(request).hasSucceeded() ? 0 : failures + 1;
                isPassing = failures == 0
                        || (isPassing
                                && failures < spec.path("failureThreshold").asInt());
            }
            return isPassing;
        }
    }
}
