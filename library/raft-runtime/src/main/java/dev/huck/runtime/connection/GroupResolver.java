package dev.huck.runtime.connection;

import dev.huck.raft.api.HuckException;
import dev.huck.runtime.apply.PublishedGroupDirectory;
import dev.huck.runtime.apply.StateMachineRunner;
import dev.huck.runtime.group.directory.DirectoryUpdater;
import dev.huck.runtime.group.directory.GroupDirectory;
import dev.huck.runtime.group.directory.GroupRecord;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Looks groups up in the directory of the default group. Thread-safe. */
public record GroupResolver(SharedConnectionContext context, StateMachineRunner runner) {
    /**
     * Returns the directory with all acknowledged changes. While the default group has no leader, returns the directory that
     * this node has, so that the other groups stay available.
     *
     * @return a stage that fails if there is no leader and this node has not replayed its log, because its directory and its
     *     users may then be of any age
     */
    public CompletionStage<GroupDirectory> latest() {
        PublishedGroupDirectory directory = runner.directory();
        if (hasReplayedLog() && context.cluster().status().leader().isEmpty()) {
            return CompletableFuture.completedFuture(directory.get());
        }
        return runner.readBarrier()
                .passWithin(2 * context.proposer().state().settings().electionMaxNanos())
                .handle((passed, failure) -> {
                    if (failure != null && !hasReplayedLog()) {
                        throw new HuckException.NotLeader(
                                "CLUSTERDOWN this node does not know the groups until it has found a leader; nothing was done");
                    }
                    return directory.get();
                });
    }

    /** Returns a group of the {@linkplain #latest latest} directory; the stage fails if there is no such group. */
    public CompletionStage<GroupRecord> resolve(String name) {
        return latest().thenApply(directory -> {
            GroupRecord group = directory.group(name);
            if (group == null) {
                throw new HuckException.Rejected(DirectoryUpdater.notFound(name));
            }
            return group;
        });
    }

    /** Whether this node's directory and users are at least as new as they were when the node last stopped. */
    public boolean hasReplayedLog() {
        return runner.startup().versionInUse() > 0;
    }
}
