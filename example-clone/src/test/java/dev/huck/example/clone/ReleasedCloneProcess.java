package dev.huck.example.clone;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.harness.RepositoryPaths;
import dev.huck.raft.api.Machine;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/**
 * The state machine of a released clone, in a process of its own because it loads Lua's native library. Requests and
 * answers travel over the standard streams.
 */
final class ReleasedCloneProcess implements AutoCloseable {
    private static final int RESET = 0;
    private static final int APPLY = 1;
    private static final int SNAPSHOT = 2;

    private final Process process;
    private final DataOutputStream requests;
    private final DataInputStream answers;

    /** A log entry, or with {@code isLogged} false, a client's command that the current build has not logged. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record LogEntry(long index, long nanos, byte[] command, boolean isLogged) {}

    /** Starts the release that has the given folder in {@code testing/released}, and the given command version. */
    ReleasedCloneProcess(String release, int newestVersion) throws IOException {
        Path built = RepositoryPaths.resolve("testing/released/target/" + release);
        if (!Files.exists(built)) {
            throw new AssertionError("first run testing/released/build-release " + release);
        }
        // The other process runs the release's version of this class, because the API has changed.
        Path classes = Files.createDirectories(built.resolve("test-classes"));
        List<String> classPath = new ArrayList<>(List.of(classes.toString()));
        try (Stream<Path> jars = Files.list(built.resolve("jars"))) {
            jars.forEach(jar -> classPath.add(jar.toString()));
        }
        classPath.add(System.getProperty("java.class.path"));
        classPath.add(System.getProperty("jdk.module.path", ""));
        Path sources = built.resolve("source/example-clone/src/test/java");
        String source = getClass().getName().replace('.', '/') + ".java";
        int status = ToolProvider.findFirst("javac")
                .orElseThrow()
                .run(
                        System.out,
                        System.err,
                        "-proc:none",
                        "-Xprefer:source",
                        "-cp",
                        String.join(File.pathSeparator, classPath),
                        "-sourcepath",
                        sources.toString(),
                        "-d",
                        classes.toString(),
                        sources.resolve(source).toString());
        assertEquals(0, status);
        process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "--enable-native-access=ALL-UNNAMED",
                        "-cp",
                        String.join(File.pathSeparator, classPath),
                        ReleasedCloneProcess.class.getName(),
                        Integer.toString(newestVersion))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        requests = new DataOutputStream(process.getOutputStream());
        answers = new DataInputStream(process.getInputStream());
    }

    /** Starts again with an empty state machine, which applies entries under the given command version. */
    void reset(int version) throws IOException {
        requests.write(RESET);
        requests.writeInt(version);
    }

    /** Returns the effects of each entry, or an empty string for a refused command that the release does not log either. */
    List<String> apply(List<LogEntry> entries) throws IOException {
        requests.write(APPLY);
        requests.writeInt(entries.size());
        for (LogEntry entry : entries) {
            requests.writeLong(entry.index);
            requests.writeLong(entry.nanos);
            writeBytes(requests, entry.command);
            requests.writeBoolean(entry.isLogged);
        }
        requests.flush();
        List<String> effects = new ArrayList<>();
        while (effects.size() < entries.size()) {
            effects.add(new String(readBytes(answers), UTF_8));
        }
        return effects;
    }

    byte[] snapshot() throws IOException {
        requests.write(SNAPSHOT);
        requests.flush();
        return readBytes(answers);
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }

    /** Answers the requests, in the process that has the released jars. */
    public static void main(String[] arguments) throws IOException {
        DataInputStream in = new DataInputStream(new BufferedInputStream(System.in));
        DataOutputStream out = new DataOutputStream(new BufferedOutputStream(System.out));
        System.setOut(System.err);
        Machine router = new CloneMachine();
        String jar = CloneMachine.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .getPath();
        if (!jar.contains("/jars/example-clone") || router.versions().newest() != Integer.parseInt(arguments[0])) {
            throw new AssertionError("the released clone is not loaded, or has no script engine");
        }
        LogReplayer replayer = new LogReplayer(router, 0);
        for (int request = in.read(); request >= 0; request = in.read()) {
            switch (request) {
                case RESET -> replayer = new LogReplayer(new CloneMachine(), in.readInt());
                case APPLY -> {
                    for (LogEntry entry : readEntries(in)) {
                        boolean isLogged = entry.isLogged || LogReplayer.isLoggedUnchanged(router, entry.command);
                        String effects = isLogged ? replayer.apply(entry.index, entry.nanos, entry.command) : "";
                        writeBytes(out, effects.getBytes(UTF_8));
                    }
                }
                case SNAPSHOT -> writeBytes(out, replayer.snapshot());
                default -> throw new IOException("unknown request " + request);
            }
            out.flush();
        }
    }

    private static List<LogEntry> readEntries(DataInputStream in) throws IOException {
        List<LogEntry> entries = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            entries.add(new LogEntry(in.readLong(), in.readLong(), readBytes(in), in.readBoolean()));
        }
        return entries;
    }

    private static void writeBytes(DataOutputStream out, byte[] bytes) throws IOException {
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    private static byte[] readBytes(DataInputStream in) throws IOException {
        return in.readNBytes(in.readInt());
    }
}
