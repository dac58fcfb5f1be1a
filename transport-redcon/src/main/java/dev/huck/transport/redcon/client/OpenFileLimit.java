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
     * overflow slots.
     */
    private static final int RESERVED_FILES = 32;

    private OpenFileLimit() {}

    /**
     * Returns the wanted number of clients, or fewer if there are not enough file descriptors. If the limit is unknown,
     * returns the wanted number.
     *
     * @param connected the number of clients that are currently connected
     */
    static int maxClients(int wanted, int connected) {
        try (Stream<Path> open = Files.list(SELF.resolve("fd"))) {
            return maxClients(wanted, parseLimit(Files.readAllLines(SELF.resolve("limits"))), open.count() - connected);
        } catch (IOException | RuntimeException e) {
            log.debug("the limit on open files is not known", e);
            return wanted;
        }
    }

    static int maxClients(int wanted, long limit, long open) {
        long most = Math.max(
                1, limit - open - ClientRegistry.RESERVED_SLOTS - ClientRegistry.OVERFLOW_SLOTS - RESERVED_FILES);
        if (most >= wanted) {
            return wanted;
        }
        log.warn(
                "accepting at most {} clients instead of {} (--max-connections): the limit on open files is {}, and the"
                        + " node needs some itself; raise that limit (ulimit -n)",
                most,
                wanted,
                limit);
        return (int) most;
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
