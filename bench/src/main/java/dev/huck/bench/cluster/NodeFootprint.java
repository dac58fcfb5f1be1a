package dev.huck.bench.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What a node's process holds at one moment.
 *
 * @param liveHeapMb the heap in use after a full garbage collection
 * @param directBuffers the number of live direct byte buffers
 * @param replicaFolders the number of folders of replicas on the disk
 */
public record NodeFootprint(long threads, long openFiles, double liveHeapMb, long directBuffers, long replicaFolders) {
    private static final Pattern TOTAL_BYTES = Pattern.compile("^Total\\s+\\d+\\s+(\\d+)", Pattern.MULTILINE);
    private static final Pattern DIRECT_BUFFERS = Pattern.compile("(\\d+)\\s+\\d+\\s+java\\.nio\\.DirectByteBuffer\\s");

    /** Measures a node. The garbage collection pauses it, and may change its resident memory. */
    static NodeFootprint of(long pid, Path data) throws IOException {
        String histogram = NodeLauncher.classHistogram(pid);
        Matcher total = TOTAL_BYTES.matcher(histogram);
        if (!total.find()) {
            throw new IOException("jcmd printed no class histogram: " + histogram);
        }
        Matcher direct = DIRECT_BUFFERS.matcher(histogram);
        Path process = Path.of("/proc", "" + pid);
        return new NodeFootprint(
                count(process.resolve("task")),
                count(process.resolve("fd")),
                Long.parseLong(total.group(1)) / (double) (1 << 20),
                direct.find() ? Long.parseLong(direct.group(1)) : 0,
                count(data.resolve("groups")));
    }

    private static long count(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            return 0;
        }
        try (Stream<Path> entries = Files.list(folder)) {
            return entries.count();
        }
    }
}
