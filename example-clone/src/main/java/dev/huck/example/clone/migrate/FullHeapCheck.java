package dev.huck.example.clone.migrate;

import java.time.Duration;

/**
 * Asks for a new copy if a standby's heap is full, but its Huck source has deleted data since. The standby refuses the writes that
 * precede those deletions, so it would never reach them. As long as the source is not smaller, a new copy would not fit either, and
 * the standby keeps the copy that it has. Thread-safe.
 */
final class FullHeapCheck implements Runnable {
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    /** The source must have at most this part of the standby's data. */
    private static final double MAX_RATIO = 0.9;

    private final MigrationSource source;

    // Other threads use the program's own clients.
    private final MigrationTargetClient sourceClient;
    private final MigrationTargetClient targetClient;

    private long checkedAt = System.nanoTime();

    FullHeapCheck(MigrationSource source, MigrationTargetClient target) {
        this.source = source;
        sourceClient = new MigrationTargetClient(source.endpoints(), line -> {});
        targetClient = new MigrationTargetClient(target.knownNodes(), line -> {});
    }

    /** @throws NewCopyException if a new copy would be smaller */
    @Override
    public synchronized void run() {
        if (source instanceof HuckSource && System.nanoTime() - checkedAt > INTERVAL.toNanos()) {
            checkedAt = System.nanoTime();
            if (isSourceSmaller()) {
                throw new NewCopyException(
                        NewCopyException.ALL_STREAMS,
                        "the cluster's heap is full, and " + source + " has less data by now");
            }
        }
    }

    private boolean isSourceSmaller() {
        try {
            long ofSource = dataBytes(sourceClient);
            return ofSource >= 0 && ofSource < MAX_RATIO * dataBytes(targetClient);
        } catch (MigrationException unreachable) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Returns -1 if the cluster does not say. */
    private static long dataBytes(MigrationTargetClient cluster) throws InterruptedException {
        return Long.parseLong(cluster.info("memory").getOrDefault("used_memory_dataset", "-1"));
    }
}
