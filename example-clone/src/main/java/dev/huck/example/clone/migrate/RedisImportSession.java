package dev.huck.example.clone.migrate;

import dev.huck.example.clone.command.dump.RedisImportCommands;
import dev.huck.example.clone.migrate.MigrationBatchQueue.CommandBatch;
import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.raft.api.Command;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/**
 * The client side of one import run in one group. Each batch is a numbered step, and the cluster applies only the next step of the
 * current run. So resending a step after any connection failure is safe.
 */
final class RedisImportSession {
    /** An upper bound on the size of an {@code IMPORT STEP} command without its payload and its note. */
    static final int STEP_OVERHEAD_BYTES = 400;

    private static final int MAX_IN_FLIGHT = 16;

    /** A heap may be full for a moment, such as during a snapshot, which is not worth the old copy. */
    private static final Duration FULL_HEAP_TIMEOUT = Duration.ofSeconds(3);

    /** The action to take if the cluster already has data. */
    enum ExistingDataPolicy {
        REFUSE,
        REPLACE,
        MERGE
    }

    private final String id;
    private final MigrationTargetClient cluster;
    private final int stream;
    /** The number of the last step that is known to be applied. */
    private long step;
    /** Whether later steps may have been applied as well. */
    private boolean isInDoubt;

    /** The command version of the cluster when this run sent its first step; 0 until then. */
    private long commandVersion;

    /** Whether this run loads a new copy that is not yet complete, for which the cluster may drop its old one. */
    private boolean isLoadingCopy;

    private Runnable fullHeapCheck = () -> {};

    /** @param stream the source's stream that needs a new copy if the group refuses a step */
    RedisImportSession(MigrationTargetClient cluster, String idPrefix, int stream) {
        this.stream = stream;
        this.id = idPrefix + HexFormat.of().toHexDigits(new SecureRandom().nextLong());
        this.cluster = cluster;
    }

    /** Sets what runs before each retry of a step for which the cluster's heap has long been too full. It may throw. */
    void onFullHeap(Runnable check) {
        fullHeapCheck = check;
    }

    private RedisImportStatus fetchStatus() throws IOException {
        return RedisImportStatus.of(cluster.call("IMPORT", "STATUS"));
    }

    /**
     * Begins the import, after which the cluster accepts writes only from this run. The policy decides whether existing
     * data is an error, is deleted or is kept.
     */
    void begin(ExistingDataPolicy existingData) throws InterruptedException {
        cluster.retry(() -> existingData == ExistingDataPolicy.REFUSE
                ? cluster.call("IMPORT", "BEGIN", id)
                : cluster.call("IMPORT", "BEGIN", id, "ANYWAY"));
        if (existingData == ExistingDataPolicy.REPLACE) {
            cluster.retry(() -> cluster.call("IMPORT", "FLUSH", id));
        }
    }

    /**
     * Begins a new copy, beside the group's data if that is whole.
     *
     * @param earlier the group's status, whose run must still be the current one
     * @param replaces whether the data may be something else than a copy of this source
     */
    void beginCopy(RedisImportStatus earlier, SourceRecord source, boolean replaces) throws InterruptedException {
        String option = String.join(":", replaces ? "REPLACE" : "COPY", earlier.run(), source.toString());
        cluster.retry(() -> cluster.call("IMPORT", "BEGIN", id, option));
        isLoadingCopy = true;
    }

    /** Undoes a {@link #beginCopy} that has kept the group's data, before the first step. */
    void discardCopy(RedisImportStatus earlier) throws InterruptedException {
        if (earlier.isImporting()) {
            cluster.retry(() -> cluster.call("IMPORT", "RESUME", id, id));
        } else {
            end();
        }
    }

    /**
     * Takes over from an earlier run, whose steps the cluster refuses from then on. Returns the progress of the earlier
     * run.
     */
    RedisImportStatus resume(RedisImportStatus earlier) throws InterruptedException {
        RedisImportStatus status =
                RedisImportStatus.of(cluster.retry(() -> cluster.call("IMPORT", "RESUME", id, earlier.run())));
        step = status.step();
        return status;
    }

    /** Ends the import, so that the cluster accepts writes from all clients again. */
    void end() throws InterruptedException {
        cluster.retry(() -> cluster.call("IMPORT", "END", id));
    }

    /**
     * Sends batches and has the cluster apply each exactly once. With an empty list, only checks that the import is
     * still active.
     *
     * @return false if another client has ended the import
     */
    boolean apply(List<CommandBatch> batches) throws InterruptedException {
        long before = step;
        long start = System.nanoTime();
        return cluster.retry(() -> {
            if ((isInDoubt || batches.isEmpty()) && !isStillActive()) {
                return false;
            }
            isInDoubt = true;
            try {
                send(batches.subList((int) (step - before), batches.size()));
            } catch (IOException e) {
                long waited = System.nanoTime() - start;
                if (isLoadingCopy && isOutOfMemory(e) && waited > FULL_HEAP_TIMEOUT.toNanos()) {
                    // The flush drops the old copy, and keeps what has arrived of the new one.
                    cluster.call("IMPORT", "FLUSH", id);
                }
                if (isOutOfMemory(e) && waited > 2 * FULL_HEAP_TIMEOUT.toNanos()) {
                    fullHeapCheck.run();
                }
                throw e;
            } catch (MigrationException e) {
                throw MigrationException.reason(e).contains(" answers: ERR ")
                        ? new NewCopyException(stream, MigrationException.reason(e))
                        : e;
            }
            isLoadingCopy &= batches.stream().allMatch(batch -> batch.position() == null);
            isInDoubt = false;
            step = before + batches.size();
            return true;
        });
    }

    private static boolean isOutOfMemory(IOException refusal) {
        return MigrationException.reason(refusal).startsWith("OOM command not allowed when used memory");
    }

    private boolean isStillActive() throws IOException {
        RedisImportStatus status = fetchStatus();
        if (!status.isImporting()) {
            return false;
        } else if (!status.run().equals(id)) {
            throw new MigrationException(
                    "another import or follow has taken over this cluster, or a shard was restored from a backup: if no other import or follow is running, run this command again");
        } else if (!status.failure().isEmpty()) {
            throw new NewCopyException(stream, status.failure());
        } else if (status.step() < step) {
            throw new NewCopyException(
                    -1, "the cluster has lost some of the copied writes, as in a restore or a power failure");
        }
        step = status.step();
        return true;
    }

    private void send(List<CommandBatch> batches) throws IOException {
        if (commandVersion == 0) {
            commandVersion = fetchStatus().commandVersion();
        }
        boolean isOldCluster = commandVersion != 0 && commandVersion < CommandVersionGate.REDIS_7_4_VERSION;
        int maxCommand = cluster.maxCommand();
        List<Command> commands = new ArrayList<>();
        long number = step;
        for (CommandBatch batch : batches) {
            byte[] all = isOldCluster ? HashFieldExpiryDowngrade.of(batch.commands()) : batch.commands();
            MigrationPosition position = batch.position();
            String note = position == null ? "" : position.toNote();
            int piece = maxCommand - STEP_OVERHEAD_BYTES - note.length();
            if (piece <= 0 || note.length() > RedisImportCommands.MAX_NOTE_BYTES) {
                throw new MigrationException(
                        "the source has too many masters for one command: raise --max-command at the"
                                + " nodes, or import the masters' dumps");
            }
            number++;
            int from = 0;
            do {
                byte[] bytes = Arrays.copyOfRange(all, from, from + Math.min(piece, all.length - from));
                commands.add(Command.of("IMPORT", "STEP", id, number, note, from, all.length, bytes));
                from += bytes.length;
                if (commands.size() == MAX_IN_FLIGHT) {
                    cluster.call(commands);
                    commands.clear();
                }
            } while (from < all.length);
        }
        cluster.call(commands);
    }
}
