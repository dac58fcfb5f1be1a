package dev.huck.raft.core.replica.loop;

import dev.huck.raft.api.Redirect;
import dev.huck.raft.api.admin.Role;
import dev.huck.raft.core.consensus.RaftEffect;
import dev.huck.raft.core.consensus.RaftEvent;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.logging.EngineLogger;
import org.slf4j.Logger;

/**
 * Executes the effects that the consensus core returns, such as sending messages and persisting entries. Runs only on
 * the event-loop thread.
 */
final class EffectExecutor implements RaftEffect.Handler {
    private static final Logger LOG = EngineLogger.of("dev.huck.raft");

    private final RaftGroupComponents group;
    /** Whether this node was the leader at the last role change. */
    private boolean wasLeader;
    /**
     * Whether this node has transferred leadership on request and has not yet redirected its clients to the new leader.
     */
    private boolean isRedirectPending;

    EffectExecutor(RaftGroupComponents group) {
        this.group = group;
    }

    @Override
    public void on(RaftEffect.Send send) {
        group.peers.send(send.message());
    }

    @Override
    public void on(RaftEffect.SendAfterPersist send) {
        group.awaitingPersist.add(send);
    }

    @Override
    public void on(RaftEffect.Persist persist) {
        if (persist.reset() != null || persist.truncateFrom() > 0) {
            group.replicator.pending.overwritten(persist.reset() != null ? 0 : persist.truncateFrom());
        }
        group.writer.write(persist);
    }

    @Override
    public void on(RaftEffect.Apply apply) {
        group.replicator.apply(apply.entries());
    }

    @Override
    public void on(RaftEffect.ReadEntries read) {
        group.writer.read(read);
    }

    @Override
    public void on(RaftEffect.ReadSalvagedTail read) {
        group.salvagedTailReader.read(read);
    }

    @Override
    public void on(RaftEffect.EndLogRepair end) {
        group.writer.sync(() -> {
            group.mailbox.post(new RaftEvent.LogRepaired());
            group.salvagedTailReader.delete();
        });
    }

    @Override
    public void on(RaftEffect.Proposed proposed) {
        // Nothing to do: the entry's position was recorded when the batch was proposed.
    }

    @Override
    public void on(RaftEffect.Rejected rejected) {
        group.replicator.onRejected(rejected);
    }

    @Override
    public void on(RaftEffect.ReadReady ready) {
        group.replicator.onReadReady(ready);
    }

    @Override
    public void on(RaftEffect.RoleChanged changed) {
        String leader = changed.leader() == 0 ? null : group.peers.addressOf(changed.leader());
        LOG.info("{} in term {}, leader {}", changed.role(), changed.term(), leader == null ? "unknown" : leader);
        isRedirectPending =
                changed.role() != Role.LEADER && (isRedirectPending || (wasLeader && group.transfers.isInProgress()));
        if (wasLeader && changed.role() != Role.LEADER && group.host.options().redirect() == Redirect.SENTINEL) {
            // Disconnect Sentinel clients: their next command would only be refused, and they would not look up the new
            // leader.
            group.host.transport().leaveClients();
        }
        wasLeader = changed.role() == Role.LEADER;
        group.transfers.roleChanged(changed);
        group.machine.onLeaderChanged(leader);
        if (isRedirectPending && leader != null) {
            isRedirectPending = false;
            if (!servesByForwarding() && !group.shutdown.isInProgress()) { // A shutdown redirects the clients itself.
                group.host.transport().moveClients(leader, ShutdownClientDrainer.MOVE_TIMEOUT);
            }
        }
    }

    /**
     * Whether clients can stay because this node forwards their commands. Staying is preferred, as some clients forget
     * their configured address when they move, and can't return.
     */
    private boolean servesByForwarding() {
        return group.host.options().redirect() == Redirect.FORWARD
                && !group.raft.configuration().lacks(group.raft.storeId());
    }

    @Override
    public void on(RaftEffect.ConfigurationChanged changed) {
        Configuration configuration = changed.configuration();
        group.peers.setConfiguration(configuration);
        group.duplicateDetector.setConfiguration(configuration);
        group.registration.configurationChanged(configuration);
        group.settings.warnIfOverridden(configuration);
        group.snapshotCoordinator.onConfiguration(configuration);
        if (group.clocks != null) {
            group.clocks.poller().poll();
        }
        group.writer.setDurability(configuration.settings().durability());
        // The clients of a replica that leaves its group are routed to another replica. A joining node first receives
        // the configurations from before its own.
        if (group.host.environment().replica() == null && !group.registration.isJoining()) {
            group.machine.onMembershipChanged(configuration.lacks(group.raft.storeId()));
        }
    }

    @Override
    public void on(RaftEffect.MembershipChangeEnded changed) {
        group.membershipRequests.onChangeResult(changed);
    }

    @Override
    public void on(RaftEffect.TakeSnapshot take) {
        group.snapshotCoordinator.capture();
    }

    @Override
    public void on(RaftEffect.ReadSnapshotChunk read) {
        if (!group.machine.activity().isInService()
                && group.observer.divergence().ownDivergenceIndex() != 0) {
            // This node's state machine is known to have diverged, so its snapshots may be wrong too.
            group.snapshotCoordinator.refuse(read);
        } else {
            group.snapshotCoordinator.read(read);
        }
    }

    @Override
    public void on(RaftEffect.StoreSnapshotChunk store) {
        group.snapshotCoordinator.store(store);
    }

    @Override
    public void on(RaftEffect.RestoreStateMachine restore) {
        group.machine.restore(restore.position());
    }

    @Override
    public void on(RaftEffect.EndRecovery end) {
        group.writer.endRecovery();
    }

    @Override
    public void on(RaftEffect.RecoveryWaiting waits) {
        group.recoveryReport.logWaiting(waits);
    }

    @Override
    public void on(RaftEffect.DataLossAccepted givenUp) {
        group.recoveryReport.logGivenUp(givenUp, group.raft.configuration());
    }
}
