package dev.huck.transport.redcon.client;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Derives the maximum number of clients from the process's limit on open files. Each client needs one file descriptor.
 * If none is left, the node can neither write snapshots nor be reached by its peers.
 */
final class OpenFileLimit {
    private static final Logger log = LoggerFactory.getLogger(OpenFileLimit.class);
    private static final Path SELF = Path.of("/proc/self");

    /**
     * File descriptors kept for links to peers, the log and snapshots, in addition to those of the reserved and
     * overflow slots. A quarter of the node's own files is added, because each replica opens further ones at times.
     */
    private static final int RESERVED_FILES = 32;

    private OpenFileLimit() {}

    /**
     * Returns for how many clients there are file descriptors now; {@link Integer#MAX_VALUE} if the limit is unknown.
     *
     * @param connected the number of clients that are currently connected
     */
    static int maxClients(int connected) {
        try (Stream<Path> open = Files.list(SELF.resolve("fd"))) {
            return maxClients(parseLimit(Files.readAllLines(SELF.resolve("limits"))), open.count() - connected);
        } catch (IOException | RuntimeException e) {
            log.debug("the limit on open files is not known", e);
            return Integer.MAX_VALUE;
        }
    }

    static int maxClients(long limit, long open) {
        long reserved = ClientRegistry.RESERVED_SLOTS + ClientRegistry.OVERFLOW_SLOTS + RESERVED_FILES + open / 4;
        return (int) Math.min(Integer.MAX_VALUE, Math.max(1, limit - open - reserved));
    }

    /** Parses the lines of {@code /proc/self/limits}. */
    static long parseLimit(List<String> lines) {
        String name = "Max open files";
        return lines.stream()
                .filter(line -> line.startsWith(name))
                .map(line -> line.substring(name.length()).strip().split("\\s+", 2)[0])
                .mapToLong(soft -> soft.equals("unlimited") ? Long.MAX_VALUE : Long.parseLong(soft))
                .findFirst()
                .orElse(Long.MAX_VALUE);
    }
}
