package dev.huck.runtime.backup;

import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.runtime.engine.ClusterAdmin;
import dev.huck.runtime.engine.EngineStatus.QuorumContact;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Asks a replica's group again and again up to where its log is committed, without writing to that log. For one thread. */
final class CommitConfirmer {

    private static final long MIN_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** A state machine that fails or is rebuilt may never answer. */
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final ClusterAdmin admin;
    private final Supplier<CompletionStage<Long>> readIndex;
    private final LongSupplier wallNanos;

    private CompletableFuture<ArchiveProgress.Confirmation> pending =
            CompletableFuture.completedFuture(ArchiveProgress.Confirmation.NONE);
    private ArchiveProgress.Confirmation previous = ArchiveProgress.Confirmation.NONE;
    private long askedAt = System.nanoTime() - MIN_INTERVAL_NANOS;

    /**
     * @param readIndex returns an applied index that covers every write that was acknowledged before the call
     * @param wallNanos returns the time by the cluster's clocks; 0 while that is not known, so that nothing is confirmed
     */
    CommitConfirmer(ClusterAdmin admin, Supplier<CompletionStage<Long>> readIndex, LongSupplier wallNanos) {
        this.admin = admin;
        this.readIndex = readIndex;
        this.wallNanos = wallNanos;
    }

    /** Returns the answer to the last request, if there is one, and makes the next request. Never waits. */
    ArchiveProgress.Confirmation poll(NodeStatus status) {
        ArchiveProgress.Confirmation answer = pending.getNow(ArchiveProgress.Confirmation.NONE);
        long waited = System.nanoTime() - askedAt;
        if (status.leader().isPresent() && waited >= (pending.isDone() ? MIN_INTERVAL_NANOS : TIMEOUT_NANOS)) {
            askedAt = System.nanoTime();
            previous = latest();
            pending = ask(wallNanos.getAsLong());
        }
        return answer;
    }

    /** Returns the latest confirmation without a further request, for a replica that has stopped. */
    ArchiveProgress.Confirmation latest() {
        ArchiveProgress.Confirmation answer = pending.getNow(ArchiveProgress.Confirmation.NONE);
        return answer.equals(ArchiveProgress.Confirmation.NONE) ? previous : answer;
    }

    private CompletableFuture<ArchiveProgress.Confirmation> ask(long now) {
        if (now == 0) {
            return CompletableFuture.completedFuture(ArchiveProgress.Confirmation.NONE);
        }
        QuorumContact contact = admin.engineStatus().quorumContact();
        if (contact != null) {
            return CompletableFuture.completedFuture(
                    contact.equals(QuorumContact.NONE)
                            ? ArchiveProgress.Confirmation.NONE
                            : new ArchiveProgress.Confirmation(contact.commitIndex(), now - contact.ageNanos()));
        }
        return readIndex
                .get()
                .handle((index, failure) -> failure == null
                        ? new ArchiveProgress.Confirmation(index, now)
                        : ArchiveProgress.Confirmation.NONE)
                .toCompletableFuture();
    }
}
