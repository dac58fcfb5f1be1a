package dev.huck.runtime.group;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.LeaseAware;
import dev.huck.raft.api.Result;
import dev.huck.runtime.connection.LocalClient;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.group.directory.DirectoryCommands;
import dev.huck.runtime.group.directory.FormerLeases;
import dev.huck.runtime.group.directory.GroupRecord;
import dev.huck.runtime.group.placement.DirectoryClient;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** Records in the directory how long a group's leases last, before that group is dropped or replaced. See {@link LeaseAware}. */
record LeaseRecorder(GroupNode node, EventThread thread, DirectoryClient directory) {
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** Whether a group may have granted leases. */
    boolean mayHaveLeases(GroupRecord group) {
        return group.isReady()
                && !group.isRestoring()
                && group.kind().equals(Groups.DEFAULT)
                && leases().filter(machine ->
                                directory.cluster().status().configuration().machine()
                                        >= machine.firstVersionWithHold())
                        .isPresent();
    }

    private Optional<LeaseAware> leases() {
        return node.home().context().machine().capability(LeaseAware.class);
    }

    /**
     * Stops the grants of a group that {@linkplain #mayHaveLeases may have leases}, and records the longest of those.
     *
     * @param responding the ids of the nodes that respond
     * @param hasBackup whether a backup follows, whose state knows of leases if the group can't be asked
     */
    CompletionStage<?> record(GroupRecord group, List<String> responding, boolean hasBackup) {
        LeaseAware machine = leases().orElseThrow();
        CompletableFuture<OptionalLong> answer = new CompletableFuture<>();
        if (group.hasQuorum(responding)) {
            ask(
                    group,
                    machine,
                    directory.now() + node.options().requestTimeout().toNanos(),
                    answer);
        } else {
            answer.complete(OptionalLong.empty());
        }
        return answer.thenCompose(known -> {
            long seconds = known.orElse(hasBackup ? 0 : machine.maxLease().toSeconds());
            return seconds == 0
                    ? CompletableFuture.completedFuture(0L)
                    : directory.write(DirectoryCommands.leases(group, seconds));
        });
    }

    private void ask(GroupRecord group, LeaseAware machine, long deadline, CompletableFuture<OptionalLong> answer) {
        Client client = LocalClient.withoutAudit(node.home().node().groups().client(group.name()));
        directory
                .onThread(client.send(machine.holdGrants(FormerLeases.REMOVAL_TIME)))
                .whenComplete((reply, failure) -> {
                    client.close();
                    if (reply instanceof Result.Int seconds) {
                        answer.complete(OptionalLong.of(seconds.value()));
                    } else if (directory.now() - deadline > 0) {
                        answer.complete(OptionalLong.empty());
                    } else {
                        thread.schedule(RETRY_NANOS, () -> ask(group, machine, deadline, answer));
                    }
                });
    }
}
