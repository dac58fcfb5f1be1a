package dev.huck.raft.core.replica;

import dev.huck.raft.api.Redirect;
import dev.huck.raft.api.Role;
import dev.huck.raft.core.cluster.Configuration;
import dev.huck.raft.core.consensus.Effect;
import dev.huck.raft.core.consensus.Event;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes the effects that the consensus core returns, such as sending messages and persisting entries. Runs only on
 * the event-loop thread.
 */
final class Effects implements Effect.Handler {
    private static final Logger LOG = LoggerFactory.getLogger("dev.huck.raft");

    private final Group group;
    /** Whether this node was the leader at the last role change. */
    private boolean led;
    /**
     * Whether this node has transferred leadership on request and has not yet redirected its clients to the new leader.
     */
    private boolean isHandedOver;

    Effects(Group group) {
        this.group = group;
    }

    @Override
    public void on(Effect.Send send) {
        group.peers.send(send.message());
    }

    @Override
    public void on(Effect.SendAfter send) {
        group.heldBack.add(send);
    }

    @Override
    public void on(Effect.Persist persist) {
        if (persist.reset() != null || persist.truncateFrom() > 0) {
            group.requests.overwritten(persist.reset() != null ? 0 : persist.truncateFrom());
        }
        group.writer.write(persist);
    }

    @Override
    public void on(Effect.Apply apply) {
        group.requests.apply(apply.entries());
    }

    @Override
    public void on(Effect.ReadEntries read) {
        group.writer.read(read);
    }

    @Override
    public void on(Effect.ReadRemnant read) {
        group.remnants.read(read);
    }

    @Override
    public void on(Effect.EndLogRepair end) {
        group.writer.sync(() -> {
            group.mailbox.post(new Event.LogRepaired());
            group.remnants.delete();
        });
    }

    @Override
    public void on(Effect.Proposed proposed) {
        // Nothing to do: the entry's position was recorded when the batch was proposed.
    }

    @Override
    public void on(Effect.Rejected rejected) {
        group.requests.rejected(rejected);
    }

    @Override
    public void on(Effect.ReadReady ready) {
        group.requests.readReady(ready);
    }

    @Override
    public void on(Effect.RoleChanged changed) {
        String leader = changed.leader() == 0 ? null : group.peers.addressOf(changed.leader());
        LOG.info("{} in term {}, leader {}", changed.role(), changed.term(), leader == null ? "unknown" : leader);
        isHandedOver = changed.role() != Role.LEADER && (isHandedOver || (led && group.transfers.isUnderWay()));
        if (led && changed.role() != Role.LEADER && group.host.options().redirect() == Redirect.SENTINEL) {
            // Disconnect Sentinel clients: their next command would only be refused, and they would not look up the new
            // leader.
            group.host.transport().leaveClients();
        }
        led = changed.role() == Role.LEADER;
        group.transfers.roleChanged(changed);
        group.machine.leads(leader);
        if (isHandedOver && leader != null) {
            isHandedOver = false;
            if (!servesAnyway() && !group.shutdown.isUnderWay()) { // A shutdown redirects the clients itself.
                group.host.transport().moveClients(leader, ClientsLeave.MOVE_TIMEOUT);
            }
        }
    }

    /**
     * Whether clients can stay because this node forwards their commands. Staying is preferred, as some clients forget
     * their configured address when they move, and can't return.
     */
    private boolean servesAnyway() {
        return group.host.options().redirect() == Redirect.FORWARD
                && !Requests.isOutside(group.raft.configuration(), group.raft.storeId());
    }

    @Override
    public void on(Effect.ConfigurationChanged changed) {
        Configuration configuration = changed.configuration();
        group.peers.configuration(configuration);
        group.places.configuration(configuration);
        group.place.configurationChanged(configuration);
        group.settings.agreed(configuration);
        group.writer.durability(configuration.settings().durability());
    }

    @Override
    public void on(Effect.Changed changed) {
        group.admissions.changed(changed);
    }

    @Override
    public void on(Effect.TakeSnapshot take) {
        group.snapshotting.capture();
    }

    @Override
    public void on(Effect.ReadChunk read) {
        if (group.machine.suspect() != null && group.observer.divergence().own() != 0) {
            group.snapshotting.refuse(read); // This node's state machine is known to have diverged, so its snapshots may be wrong too.
        } else {
            group.snapshotting.read(read);
        }
    }

    @Override
    public void on(Effect.StoreChunk store) {
        group.snapshotting.store(store);
    }

    @Override
    public void on(Effect.RestoreMachine restore) {
        group.machine.restore(restore.position());
    }

    @Override
    public void on(Effect.EndRecovery end) {
        group.writer.endRecovery();
    }

    @Override
    public void on(Effect.RecoveryWaits waits) {
        group.recoveryReport.waits(waits);
    }

    @Override
    public void on(Effect.RecoveryGivenUp givenUp) {
        group.recoveryReport.givenUp(givenUp, group.raft.configuration());
    }
}
