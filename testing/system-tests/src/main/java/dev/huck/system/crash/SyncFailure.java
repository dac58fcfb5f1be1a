package dev.huck.system.crash;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Lets the n-th sync of a node fail with an input/output error, by strace. It counts for every thread on its own, and
 * fsync, fdatasync and msync each on its own; the first that gets so far fails.
 */
final class SyncFailure {
    private static final String CALLS = "fsync,fdatasync,msync";
    /** The thread that writes a node's log; the system keeps no more of its name. */
    private static final String WRITER = "huck-log";

    private static final Pattern FLAGS = Pattern.compile("flags:\\s+(\\d+)");
    private static final int O_DSYNC = 0x1000;

    private final String when;

    /**
     * Which ones fail.
     *
     * @param number from 1
     * @param forEver whether all behind it fail too; else the next ones say that all is well
     */
    SyncFailure(int number, boolean forEver) {
        when = number + (forEver ? "+" : "");
    }

    private List<String> options(String calls) {
        return List.of(
                "-qq", "-o", "/dev/null", "-e", "trace=" + calls, "-e", "inject=" + calls + ":error=EIO:when=" + when);
    }

    /** What starts a node so that syncs are counted from its start on; the node keeps its process's id. */
    List<String> launcher(List<String> before) {
        List<String> command = new ArrayList<>(before);
        command.addAll(List.of("strace", "-D", "-f", "--seccomp-bpf"));
        command.addAll(options(CALLS));
        return command;
    }

    /** Counts from now on what the writer of a node's log does. */
    void attach(NodeProcess node) throws Exception {
        trace(node, options(CALLS));
    }

    /**
     * Counts the syncs of appends. To a segment that is open with O_DSYNC there are no calls to sync: there the write is
     * the sync, and fails.
     */
    void failAppend(NodeProcess node) throws Exception {
        Path segment = syncedSegment(node);
        if (segment == null) {
            attach(node);
        }
        // strace takes files by their names, and the log may go on in another one before its time has come.
        while (segment != null) {
            Path traced = segment;
            List<String> options = new ArrayList<>(options("write"));
            options.addAll(List.of("-P", traced.toString()));
            Process strace = trace(node, options);
            System.out.println("  write " + when + " to " + traced.getFileName() + " is to fail");
            ClusterProcesses.await(
                    "a write to " + traced + " fails", () -> traced.equals(syncedSegment(node)) ? null : node);
            strace.destroy();
            strace.waitFor();
            segment = syncedSegment(node);
        }
    }

    /** It ends with the node. */
    private static Process trace(NodeProcess node, List<String> options) throws Exception {
        Path writer = ClusterProcesses.await("the log's writer", () -> writer(node.pid()));
        List<String> command = new ArrayList<>(List.of("strace", "-p", "" + writer.getFileName()));
        command.addAll(options);
        return new ProcessBuilder(command)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
    }

    /** The segment that a node has open with O_DSYNC; null if there is none, or the node has ended. */
    private static Path syncedSegment(NodeProcess node) {
        Path process = Path.of("/proc/" + node.pid());
        String[] descriptors = process.resolve("fd").toFile().list();
        for (String descriptor : descriptors == null ? new String[0] : descriptors) {
            try {
                Path file = Files.readSymbolicLink(process.resolve("fd").resolve(descriptor));
                Matcher flags =
                        FLAGS.matcher(Files.readString(process.resolve("fdinfo").resolve(descriptor)));
                if (file.toString().endsWith(".log1")
                        && flags.find()
                        && (Long.parseLong(flags.group(1), 8) & O_DSYNC) != 0) {
                    return file;
                }
            } catch (IOException closed) {
                // It was not the one that is written.
            }
        }
        return null;
    }

    private static Path writer(long pid) throws IOException {
        try (Stream<Path> threads = Files.list(Path.of("/proc/" + pid + "/task"))) {
            for (Path thread : threads.toList()) {
                if (Files.readString(thread.resolve("comm")).startsWith(WRITER)) {
                    return thread;
                }
            }
        }
        return null;
    }
}
