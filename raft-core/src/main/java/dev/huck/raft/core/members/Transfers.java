package dev.huck.raft.core.members;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Role;
import dev.huck.raft.core.cluster.Configuration;
import dev.huck.raft.core.cluster.Member;
import dev.huck.raft.core.consensus.Effect;
import dev.huck.raft.core.consensus.Event;
import dev.huck.raft.core.consensus.Raft;
import dev.huck.raft.core.contract.Cluster;
import dev.huck.raft.core.env.Stage;
import dev.huck.raft.core.peers.Peers;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Pending requests to transfer leadership, to any voter or to a given voter. Runs only on the event-loop thread. */
public final class Transfers {
    private final Stage stage;
    private final Raft raft;
    private final Peers peers;
    private final Consumer<Event> step;
    private final List<Waiting> waiting = new ArrayList<>();

    /** @param transferee store id of the transferee; 0 for any other node */
    private record Waiting(CompletableFuture<Void> future, long transferee) {}

    public Transfers(Stage stage, Raft raft, Peers peers, Consumer<Event> step) {
        this.stage = stage;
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
        Member transferee = ChangeRequest.find(configuration, idOrAddress);
        if (transferee == null) {
            future.completeExceptionally(new HuckException.Rejected(Cluster.UNKNOWN_PEER));
        } else if (transferee.storeId() == raft.storeId()) {
            future.complete(null);
        } else if (!transferee.votesInNew()) {
            future.completeExceptionally(
                    new HuckException.Rejected("ERR " + transferee.nodeId() + " is not a voter, so it can't lead"));
        } else if (!raft.answers(transferee.storeId())) {
            future.completeExceptionally(new HuckException.Busy(
                    "BUSY " + transferee.nodeId() + " does not respond; this node continues to lead"));
        } else {
            begin(transferee.storeId(), future);
        }
    }

    private void begin(long transferee, CompletableFuture<Void> future) {
        step.accept(new Event.Transfer(transferee));
        long chosen = raft.transferee();
        if (chosen == 0 || (transferee != 0 && transferee != chosen)) {
            future.completeExceptionally(new HuckException.Busy(notBegun(transferee, chosen)));
            return;
        }
        Waiting one = new Waiting(future, transferee);
        waiting.add(one);
        stage.schedule(raft.configuration().settings().electionMaxNanos(), () -> {
            waiting.remove(one);
            future.completeExceptionally(new HuckException.Busy("BUSY "
                    + (transferee == 0 ? "nobody" : peers.addressOf(transferee))
                    + (transferee == 0 ? " took" : " did not take") + " over leadership within an election timeout"));
        });
    }

    private String notBegun(long transferee, long chosen) {
        if (chosen != 0) {
            return "BUSY leadership is already being transferred to " + peers.addressOf(chosen) + "; try again";
        }
        return "BUSY " + (transferee == 0 ? "no other voter can" : peers.addressOf(transferee) + " can't")
                + " take over leadership now: the new leader must have responded within the last election timeout and"
                + " must not be recovering; this node continues to lead";
    }

    /** Whether a requested leadership transfer is in progress. */
    public boolean isUnderWay() {
        return !waiting.isEmpty();
    }

    public void roleChanged(Effect.RoleChanged changed) {
        if (changed.role() == Role.LEADER) {
            return;
        }
        waiting.removeIf(one -> {
            if (one.transferee != 0 && changed.leader() == 0) {
                return false; // The new leader is not known yet.
            }
            if (one.transferee == 0 || one.transferee == changed.leader()) {
                one.future.complete(null);
            } else {
                one.future.completeExceptionally(new HuckException.Busy("BUSY " + peers.addressOf(changed.leader())
                        + " took over leadership instead of " + peers.addressOf(one.transferee)));
            }
            return true;
        });
    }

    public void stop(HuckException gone) {
        waiting.forEach(one -> one.future.completeExceptionally(gone));
        waiting.clear();
    }
}
