package dev.huck.raft.core.replica.membership;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.admin.Role;
import dev.huck.raft.core.consensus.Raft;
import dev.huck.raft.core.consensus.RaftEffect;
import dev.huck.raft.core.consensus.RaftEvent;
import dev.huck.raft.core.replica.peer.PeerMessenger;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.engine.ClusterAdmin;
import dev.huck.runtime.env.EventThread;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Pending requests to transfer leadership, to any voter or to a given voter. Runs only on the event-loop thread. */
public final class LeadershipTransfers {
    private final EventThread thread;
    private final Raft raft;
    private final PeerMessenger peers;
    private final Consumer<RaftEvent> step;
    private final List<PendingTransfer> pending = new ArrayList<>();

    /** @param transferee store id of the transferee; 0 for any other node */
    private record PendingTransfer(CompletableFuture<Void> future, long transferee) {}

    public LeadershipTransfers(EventThread thread, Raft raft, PeerMessenger peers, Consumer<RaftEvent> step) {
        this.thread = thread;
        this.raft = raft;
        this.peers = peers;
        this.step = step;
    }

    /** Transfers leadership to the most up-to-date voter; completes at once if this node does not lead. */
    public void begin(CompletableFuture<Void> future) {
        if (raft.role() != Role.LEADER) {
            future.complete(null);
            return;
        }
        begin(0, future);
    }

    /** Transfers leadership to the given voter, or to the most up-to-date one if none is given. This node must lead. */
    public void begin(String idOrAddress, CompletableFuture<Void> future) {
        Configuration configuration = raft.configuration();
        if (idOrAddress.isEmpty()) {
            if (configuration.isSoleVoter(raft.storeId())) {
                future.completeExceptionally(
                        new HuckException.Rejected("ERR there is no other voter to transfer leadership to"));
            } else {
                begin(0, future);
            }
            return;
        }
        Member transferee = MembershipChangeRequest.find(configuration, idOrAddress);
        if (transferee == null) {
            future.completeExceptionally(new HuckException.Rejected(ClusterAdmin.UNKNOWN_PEER));
        } else if (transferee.storeId() == raft.storeId()) {
            future.complete(null);
        } else if (!transferee.votesInNew()) {
            future.completeExceptionally(
                    new HuckException.Rejected("ERR " + transferee.nodeId() + " is not a voter, so it can't lead"));
        } else if (!raft.isResponsive(transferee.storeId())) {
            future.completeExceptionally(new HuckException.Busy(
                    "BUSY " + transferee.nodeId() + " does not respond; this node continues to lead"));
        } else {
            begin(transferee.storeId(), future);
        }
    }

    private void begin(long transferee, CompletableFuture<Void> future) {
        step.accept(new RaftEvent.TransferLeadership(transferee));
        long chosen = raft.transferee();
        if (chosen == 0 || (transferee != 0 && transferee != chosen)) {
            future.completeExceptionally(new HuckException.Busy(refusalMessage(transferee, chosen)));
            return;
        }
        PendingTransfer transfer = new PendingTransfer(future, transferee);
        pending.add(transfer);
        thread.schedule(raft.configuration().settings().electionMaxNanos(), () -> {
            pending.remove(transfer);
            future.completeExceptionally(new HuckException.Busy("BUSY "
                    + (transferee == 0 ? "nobody" : peers.addressOf(transferee))
                    + (transferee == 0 ? " took" : " did not take") + " over leadership within an election timeout"));
        });
    }

    private String refusalMessage(long transferee, long chosen) {
        if (chosen != 0) {
            return "BUSY leadership is already being transferred to " + peers.addressOf(chosen) + "; try again";
        }
        return "BUSY " + (transferee == 0 ? "no other voter can" : peers.addressOf(transferee) + " can't")
                + " take over leadership now: the new leader must have responded within the last election timeout and"
                + " must not be recovering; this node continues to lead";
    }

    /** Whether a requested leadership transfer is in progress. */
    public boolean isInProgress() {
        return !pending.isEmpty();
    }

    public void roleChanged(RaftEffect.RoleChanged changed) {
        if (changed.role() == Role.LEADER) {
            return;
        }
        pending.removeIf(transfer -> {
            if (transfer.transferee != 0 && changed.leader() == 0) {
                return false; // The new leader is not known yet.
            }
            if (transfer.transferee == 0 || transfer.transferee == changed.leader()) {
                transfer.future.complete(null);
            } else {
                transfer.future.completeExceptionally(new HuckException.Busy("BUSY " + peers.addressOf(changed.leader())
                        + " took over leadership instead of " + peers.addressOf(transfer.transferee)));
            }
            return true;
        });
    }

    public void stop(HuckException gone) {
        pending.forEach(transfer -> transfer.future.completeExceptionally(gone));
        pending.clear();
    }
}
