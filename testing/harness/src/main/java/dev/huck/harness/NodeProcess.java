package dev.huck.harness;

import dev.huck.raft.api.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A node in a process of its own, started as a user starts it: by bin/clone, or another launcher of bin. */
public final class NodeProcess implements AutoCloseable {
    private static final long TIMEOUT_MILLIS = Await.TIMEOUT.toMillis();
    /**
     * The launcher's flags, and only the quick one of the JVM's compilers: most nodes of the tests live for seconds, and half
     * of what they cost is to compile.
     */
    public static final String QUICK_JVM = "-XX:+UseSerialGC -Xms16m -XX:-UsePerfData -XX:TieredStopAtLevel=1"
            + " -Xlog:disable -Xlog:all=warning:stderr";

    private final Path folder;
    private final String host;
    private final int port;
    private List<String> options;
    private List<String> prefix = List.of();
    private String launcher = "clone";
    /** In place of the launcher, unless empty. */
    private List<String> program = List.of();

    private @Nullable Path typedIn;
    private @Nullable String extraJars = System.getenv("HUCK_JARS");
    private Starter starter = Starter.DIRECT;
    private @Nullable String jvmFlags = QUICK_JVM;
    private @Nullable Process process;
    private Dialer dialer = Dialer.PLAIN;

    /** How a test connects to a node, and logs in if it has to. */
    @FunctionalInterface
    public interface Dialer {
        Dialer PLAIN = (host, port) -> new Wire(host, port, 20_000);

        Wire dial(String host, int port) throws IOException;
    }

    /**
     * A node that is not started yet.
     *
     * @param folder its own: the data and what it prints
     * @param options beside the port and the directory
     */
    public NodeProcess(Path folder, int port, List<String> options) {
        this(folder, "127.0.0.1", port, options);
    }

    /** The same, to listen on another address than loopback. */
    public NodeProcess(Path folder, String host, int port, List<String> options) {
        this.folder = folder;
        this.host = host;
        this.port = port;
        this.options = List.copyOf(options);
    }

    /** From now on starts it through another program, which is to run what comes after its own arguments. */
    public NodeProcess through(List<String> program) {
        prefix = List.copyOf(program);
        return this;
    }

    /** From now on asks it through such connections. */
    public NodeProcess askedBy(Dialer other) {
        dialer = other;
        return this;
    }

    /** From now on starts another program in place of this build's launcher: a node of the release, say. */
    public NodeProcess program(List<String> command) {
        program = List.copyOf(command);
        return this;
    }

    /** From now on starts this build's launcher again. */
    public NodeProcess thisBuild() {
        return program(List.of());
    }

    /** From now on starts it with that launcher of {@code bin}, such as {@code coordinator}. */
    public NodeProcess launcher(String name) {
        launcher = name;
        return thisBuild();
    }

    /** From now on starts it in that working directory with its options alone, so they have to name its port. */
    public NodeProcess asTypedIn(Path directory) {
        typedIn = directory;
        return this;
    }

    /** From now on gives the launcher that folder of jars, or none, in place of the caller's {@code HUCK_JARS}. */
    public NodeProcess extraJars(@Nullable Path jars) {
        extraJars = jars == null ? null : jars.toString();
        return this;
    }

    /** From now on starts its process through that. */
    public NodeProcess startedBy(Starter other) {
        starter = other;
        return this;
    }

    /** From now on starts it with these flags for the JVM in place of the launcher's. */
    public NodeProcess jvm(String flags) {
        jvmFlags = flags;
        return this;
    }

    /** From now on starts it with the launcher's flags for the JVM. */
    public NodeProcess jvmAsShipped() {
        jvmFlags = null;
        return this;
    }

    /** From now on starts it with an option and its value beside the others. */
    public NodeProcess with(String option, String value) {
        List<String> changed = new ArrayList<>(options);
        changed.addAll(List.of(option, value));
        options = List.copyOf(changed);
        return this;
    }

    /** From now on starts it without an option and its value. */
    public NodeProcess without(String option) {
        List<String> changed = new ArrayList<>(options);
        int at = changed.indexOf(option);
        changed.remove(at + 1);
        changed.remove(at);
        options = List.copyOf(changed);
        return this;
    }

    /** The same node, with its directory, at another port; this one must not run any more. */
    public NodeProcess elsewhere(int otherPort) {
        return new NodeProcess(folder, host, otherPort, options).launcher(launcher);
    }

    /** Starts it and waits until it listens. */
    public NodeProcess start(String... more) throws Exception {
        launch(more);
        awaitListening();
        return this;
    }

    /** Waits until it listens. */
    public void awaitListening() throws Exception {
        // The first start with a Java makes the archive of classes, which the launcher allows more than a minute.
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(3 * TIMEOUT_MILLIS);
        while (!printed().contains("listening on " + address())) {
            if (!process().isAlive() || System.nanoTime() > deadline) {
                dumpThreads();
                kill();
                throw new AssertionError("node " + port + " does not listen:\n" + printed() + complained());
            }
            Thread.sleep(10);
        }
    }

    /** Lets the JVM print what its threads do, if it can. */
    private void dumpThreads() throws Exception {
        if (process().isAlive()) {
            signal("QUIT");
            for (int i = 0; i < 100 && !printed().contains("JNI global refs"); i++) {
                Thread.sleep(50);
            }
        }
    }

    /** Starts it to answer reads at another consistency than before. */
    public NodeProcess startAt(String consistency) throws Exception {
        List<String> changed = new ArrayList<>(options);
        int at = changed.indexOf("--consistency");
        if (at < 0) {
            changed.addAll(List.of("--consistency", consistency));
        } else {
            changed.set(at + 1, consistency);
        }
        options = changed;
        return start();
    }

    /** Starts it, in the directory {@code data} unless told another, and does not wait. */
    public void launch(String... more) throws IOException {
        Files.createDirectories(folder);
        List<String> command = new ArrayList<>(prefix);
        command.addAll(program.isEmpty() ? List.of(Home.bin(launcher).toString()) : program);
        if (typedIn == null) {
            command.addAll(List.of("-p", "" + port));
        }
        if (!host.equals("127.0.0.1")) {
            command.addAll(List.of("-a", host, "--insecure"));
        }
        command.addAll(options);
        command.addAll(Arrays.asList(more));
        if (typedIn == null && !command.contains("-d")) {
            command.addAll(List.of("-d", "data"));
        }
        Files.deleteIfExists(folder.resolve("out"));
        ProcessBuilder builder = Launchers.builder(command)
                .directory((typedIn == null ? folder : typedIn).toFile())
                .redirectOutput(folder.resolve("out").toFile())
                .redirectError(
                        ProcessBuilder.Redirect.appendTo(folder.resolve("err").toFile()));
        Map<String, String> environment = builder.environment();
        if (extraJars != null) {
            environment.put("HUCK_JARS", extraJars);
        }
        if (jvmFlags != null) {
            environment.put("HUCK_JVM", jvmFlags);
        }
        process = starter.start(builder);
        // One that refuses to start may have ended already.
        Files.writeString(
                folder.resolve("pid"),
                process().pid() + " " + process().info().startInstant().orElse(Instant.EPOCH));
    }

    /** Ends the process of a node in that folder, if it still runs: one whose test was killed. */
    public static void endLeftOver(Path folder) throws IOException {
        Path file = folder.resolve("pid");
        if (Files.exists(file)) {
            String[] left = Files.readString(file).split(" ");
            // Another process may have its number by now; but not the same begin.
            ProcessHandle.of(Long.parseLong(left[0]))
                    .filter(process -> process.info()
                            .startInstant()
                            .map(Instant::toString)
                            .filter(left[1]::equals)
                            .isPresent())
                    .ifPresent(process -> {
                        process.destroyForcibly();
                        process.onExit().join();
                    });
        }
    }

    private Process process() {
        return Objects.requireNonNull(process, "the node has not been started");
    }

    public String host() {
        return host;
    }

    public int port() {
        return port;
    }

    /** The process's id: the launcher becomes the node. */
    public long pid() {
        return process().pid();
    }

    public String address() {
        return host + ":" + port;
    }

    public Path data() {
        return folder.resolve("data");
    }

    public boolean isAlive() {
        return process != null && process.isAlive();
    }

    /** Kills it as a power cut would, as far as the process is concerned. */
    public void kill() throws InterruptedException {
        process().destroyForcibly();
        process().waitFor();
    }

    /** The same, whether it still runs or not, and without waiting for its end. */
    public void killSoon() {
        process().destroyForcibly();
    }

    /** Asks it to stop, and returns its exit code. */
    public int terminate() throws InterruptedException {
        process().destroy();
        return awaitExit();
    }

    public int awaitExit() throws InterruptedException {
        if (!process().waitFor(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)) {
            throw new AssertionError("node " + port + " does not end");
        }
        return process().exitValue();
    }

    /** Stops its clock: it stays connected and does nothing. */
    public void pause() throws IOException {
        Signals.pause(process());
    }

    public void resume() throws IOException {
        Signals.resume(process());
    }

    /** Sends a signal and does not wait for what it does. */
    public void signal(String name) throws IOException {
        Signals.send(process(), name);
    }

    /** What it printed on standard output since it was started last. */
    public String printed() throws IOException {
        Path out = folder.resolve("out");
        return Files.exists(out) ? Files.readString(out) : "";
    }

    /** What it printed on standard error since it was made. */
    public String complained() throws IOException {
        Path err = folder.resolve("err");
        return Files.exists(err) ? Files.readString(err) : "";
    }

    /** The lines of that, without the warnings of a slow machine and of little space, which come or not by chance. */
    public List<String> complaints() throws IOException {
        return complained()
                .lines()
                .filter(line -> !line.contains(" has made no progress for "))
                .filter(line -> !line.contains("the disk of this node is nearly full"))
                .toList();
    }

    /** Leaves a mark in what it printed on standard error, for whoever reads it after a failure. */
    public void note(String text) throws IOException {
        Files.writeString(
                folder.resolve("err"), "--- " + text + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    public @Nullable Object ask(Object... words) throws IOException {
        try (Wire wire = dialer.dial(host, port)) {
            return wire.call(words);
        }
    }

    /** The reply with its type; an error if the node does not answer. */
    public Result result(Object... words) {
        try (Wire wire = dialer.dial(host, port)) {
            return wire.result(words);
        } catch (IOException e) {
            return new Result.Error("no answer: " + e);
        }
    }

    /** The same as {@link #ask} for a command that may be done twice, whatever elections there are: see {@link Wire#insist}. */
    public @Nullable Object insist(Object... words) throws IOException {
        try (Wire wire = dialer.dial(host, port)) {
            return wire.insist(List.<Object[]>of(words)).get(0);
        }
    }

    /** RAFTSTATS as names and values; empty where nobody answers. */
    public Map<String, String> stats() {
        Map<String, String> stats = new TreeMap<>();
        try {
            if (ask("RAFTSTATS") instanceof List<?> list) {
                for (int i = 0; i + 1 < list.size(); i += 2) {
                    stats.put(list.get(i).toString(), list.get(i + 1).toString());
                }
            }
        } catch (IOException e) {
            // Down, or going down.
        }
        return stats;
    }

    /** A section of INFO as names and values; empty where nobody answers. */
    public Map<String, String> info(String section) {
        Map<String, String> lines = new TreeMap<>();
        try {
            if (ask("INFO", section) instanceof String text) {
                text.lines().filter(line -> line.contains(":")).forEach(line -> {
                    int colon = line.indexOf(':');
                    lines.put(line.substring(0, colon), line.substring(colon + 1));
                });
            }
        } catch (IOException e) {
            // Down, or going down.
        }
        return lines;
    }

    /** Kills it, paused or not. */
    @Override
    public void close() {
        if (isAlive()) {
            process().destroyForcibly();
            process().onExit().join();
        }
    }
}
