package dev.huck.example.clone.migrate;

import dev.huck.raft.api.Result;
import java.util.List;
import java.util.stream.Stream;

/**
 * The fence of a Huck cluster. Each group has its own, and nodes of earlier releases pass the command on only to the shards of the port
 * that receives it, so every group is asked.
 *
 * @param groups the default group, followed by the shards
 */
record HuckFence(List<MigrationTargetClient> groups) implements SourceFence {
    @Override
    public boolean inspect(MigrationTargetClient target, MigrationProgressPrinter printer) throws InterruptedException {
        List<String> nodes =
                target.knownNodes().stream().map(ServerEndpoint::toString).toList();
        String source = groups.get(0).addresses();
        boolean isSet = false;
        for (MigrationTargetClient group : groups) {
            HuckStreamStatus status = HuckStreamStatus.of(group);
            if (status.isStandby()) {
                throw new MigrationException(
                        source
                                + " is itself a standby, so writes can't be stopped there: switch over to it first, or promote it");
            } else if (!status.movedTo().isEmpty()
                    && Stream.of(status.movedTo().split(",", -1)).noneMatch(nodes::contains)) {
                throw new MigrationException(
                        "the data of " + source + " has already moved to " + status.movedTo()
                                + ", whose later writes this cluster lacks: follow that cluster with --replace. To let this cluster accept writes anyway, use --finish");
            }
            isSet |= !status.movedTo().isEmpty();
        }
        return isSet;
    }

    @Override
    public void set(String target) throws InterruptedException {
        ParallelRequests.<MigrationTargetClient, Boolean>map(groups, group -> {
            group.retry(() -> group.call("REPLICATION", "FENCE", target));
            if (!HuckStreamStatus.of(group).movedTo().equals(target)) {
                throw new MigrationException("the group " + group.group() + " of "
                        + groups.get(0).addresses() + " does not report the fence that it was sent");
            }
            awaitConfirmedPops(group);
            return true;
        });
    }

    /** An element whose pop is not confirmed is pushed back in spite of the fence, and the copy must have that write. */
    private void awaitConfirmedPops(MigrationTargetClient group) throws InterruptedException {
        long start = System.nanoTime();
        while (hasUnconfirmedPops(group)) {
            if (System.nanoTime() - start > MigrationSwitchover.CATCH_UP_TIMEOUT.toNanos()) {
                throw new MigrationException(groups.get(0).addresses()
                        + " may still push back elements that it has popped for clients: try again when unconfirmed_pops in"
                        + " its INFO has fallen");
            }
            Thread.sleep(MigrationSwitchover.POLL_INTERVAL_MILLIS);
        }
    }

    /** {@code INFO} describes the node's own replica, which has the fence once it has answered the linearizable status. */
    private static boolean hasUnconfirmedPops(MigrationTargetClient group) throws InterruptedException {
        Result info = group.retry(() -> {
            group.call("REPLICATION", "STATUS");
            return group.call("INFO", "stats");
        });
        return !SourceRedis.fields(info).getOrDefault("unconfirmed_pops", "0").equals("0");
    }

    @Override
    public boolean refusesReads() throws InterruptedException {
        return ParallelRequests.<MigrationTargetClient, HuckStreamStatus>map(groups, HuckStreamStatus::of).stream()
                .allMatch(HuckStreamStatus::refusesReads);
    }

    @Override
    public boolean remove() throws InterruptedException {
        try {
            ParallelRequests.map(groups, group -> group.retry(() -> group.call("REPLICATION", "UNFENCE")));
            return true;
        } catch (MigrationException e) {
            return false;
        }
    }

    @Override
    public String undo() {
        return "REPLICATION UNFENCE" + (groups.size() > 1 ? " at its usual port" : "");
    }

    @Override
    public boolean isDurable() {
        return true;
    }
}
