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
 * Uses strace to make a node's n-th sync fail with EIO. strace counts separately for each thread and for each of fsync,
 * fdatasync and msync; the first call that reaches the count fails.
 */
final class SyncFailureInjector {
    private static final String SYNC_CALLS = "fsync,fdatasync,msync";
    /** The start of the name of a node's log writer thread; Linux truncates thread names. */
    private static final String LOG_WRITER_THREAD = "huck-log";

    private static final Pattern FLAGS = Pattern.compile("flags:\\s+(\\d+)");
    private static final int O_DSYNC = 0x1000;

    private final String when;

    /**
     * Chooses which syncs fail.
     *
     * @param number the number of the first failing sync, from 1
     * @param permanent whether all later syncs fail too; otherwise they succeed
     */
    SyncFailureInjector(int number, boolean permanent) {
        when = number + (permanent ? "+" : "");
    }

    private List<String> options(String calls) {
        return List.of(
                "-qq", "-o", "/dev/null", "-e", "trace=" + calls, "-e", "inject=" + calls + ":error=EIO:when=" + when);
    }

    /** Returns a command prefix that counts syncs from the node's start. The node keeps its pid. */
    List<String> launcher(List<String> before) {
        List<String> command = new ArrayList<>(before);
        command.addAll(List.of("strace", "-D", "-f", "--seccomp-bpf"));
        command.addAll(options(SYNC_CALLS));
        return command;
    }

    /** Attaches strace to the log writer thread of a running node, and counts syncs from then on. */
    void attach(NodeProcess node) throws Exception {
        trace(node, options(SYNC_CALLS));
    }

    /**
     * Makes the sync of an append fail. A segment opened with O_DSYNC gets no sync calls, so the write itself is made
     * to fail.
     */
    void failAppend(NodeProcess node) throws Exception {
        Path segment = syncedSegment(node);
        if (segment == null) {
            attach(node);
        }
        // strace selects files by name, and the log may roll over to a new segment before the chosen write.
        while (segment != null) {
            Path traced = segment;
            List<String> options = new ArrayList<>(options("write,pwrite64"));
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

    /** Attaches strace to the node's log writer thread; strace exits with the node. */
    private static Process trace(NodeProcess node, List<String> options) throws Exception {
        Path writer = ClusterProcesses.await("the log's writer", () -> findWriterThread(node.pid()));
        List<String> command = new ArrayList<>(List.of("strace", "-p", "" + writer.getFileName()));
        command.addAll(options);
        return new ProcessBuilder(command)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
    }

    /** Returns the segment that a node has open with O_DSYNC; null if there is none or the node has exited. */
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
                // A descriptor that has just been closed is not that of the active segment.
            }
        }
        return null;
    }

    private static Path findWriterThread(long pid) throws IOException {
        try (Stream<Path> threads = Files.list(Path.of("/proc/" + pid + "/task"))) {
            for (Path thread : threads.toList()) {
                if (Files.readString(thread.resolve("comm")).startsWith(LOG_WRITER_THREAD)) {
                    return thread;
                }
            }
        }
        return null;
    }
}
