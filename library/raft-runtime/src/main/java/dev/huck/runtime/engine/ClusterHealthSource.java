package dev.huck.runtime.engine;

import dev.huck.raft.api.ClusterHealth;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.admin.VersionStatus;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Provides the status from which all reports of the cluster's health are derived. Thread-safe; never blocks. */
public interface ClusterHealthSource {
    /** The source of a node that can't ask other nodes. */
    ClusterHealthSource NONE = () -> CompletableFuture.failedFuture(
            new HuckException.Rejected("ERR this node can't report the cluster's health at the moment"));

    /** Returns the result of a poll that begins after this call. */
    CompletionStage<ClusterHealth> poll();

    /** Returns a result that is at most a few seconds old, and waits for a poll only if there is none. */
    default CompletionStage<ClusterHealth> recent() {
        return poll();
    }

    /** Returns the last result without polling; null if there is no recent one. A cluster with groups polls by itself. */
    default @Nullable ClusterHealth latest() {
        return null;
    }

    /** Returns the versions of the last poll, however old it is; {@link VersionStatus#UNKNOWN} before the first. */
    default VersionStatus lastVersions() {
        return VersionStatus.UNKNOWN;
    }

    /** See {@link dev.huck.raft.api.Node#raiseVersion}. */
    default CompletionStage<VersionStatus> raiseVersion() {
        return CompletableFuture.failedFuture(
                new HuckException.Rejected("ERR this node can't raise the version at the moment"));
    }
}
