package dev.huck.raft.core.replica.membership;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.core.replica.peer.ClusterContactAddresses;
import dev.huck.raft.core.replica.peer.PeerMessenger;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.logging.EngineLogger;
import dev.huck.runtime.message.MemberStatusMessage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * Checks that a node which already has a cluster and is started with {@code --join} belongs to the cluster that the
 * option names. Usually it does. But a node that was once started without the option has created its own cluster, and
 * would accept writes meant for the other cluster. So unless the address is a known member's, the node asks that
 * address for its cluster id. If the id differs, a node without other members stops and keeps its data; a node with
 * other members stays in its cluster and logs a warning. Runs only on the event-loop thread.
 */
public final class JoinClusterIdCheck {
    private static final Logger LOG = EngineLogger.of("dev.huck.raft");
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final PeerMessenger peers;
    private final long self;
    private final ClusterContactAddresses contacts;
    private final EventThread thread;
    private final long callId;
    private final Consumer<Throwable> failed;

    private long roundsLeft;
    private boolean stopsOnMismatch;
    private boolean answered;

    /**
     * @param self this node's store id
     * @param contacts the addresses given with {@code --join}
     * @param callId an unguessable request id, because a forged answer could stop the node
     * @param failed called with the error that stops the node
     */
    public JoinClusterIdCheck(
            PeerMessenger peers,
            long self,
            ClusterContactAddresses contacts,
            EventThread thread,
            long callId,
            Consumer<Throwable> failed) {
        this.self = self;
        this.peers = peers;
        this.contacts = contacts;
        this.thread = thread;
        this.callId = callId;
        this.failed = failed;
    }

    /** Asks the join addresses for their cluster id once a second, until the join timeout expires. */
    public void start(Configuration configuration, long timeoutNanos) {
        boolean known = configuration.members().stream()
                .filter(member -> member.storeId() != self)
                .anyMatch(member -> contacts.addresses().contains(member.address()));
        if (!known) {
            // If all nodes are given the same list of addresses, this node may be the one that was meant to create the
            // cluster.
            boolean isNamed = configuration.members().stream()
                    .anyMatch(member -> contacts.addresses().contains(member.address()));
            stopsOnMismatch = configuration.members().size() == 1 && !isNamed;
            roundsLeft = 1 + timeoutNanos / RETRY_NANOS;
            LOG.info(
                    "this node already belongs to a cluster ({}) and is told to join {}: checking whether that is the"
                            + " same",
                    SelfRegistration.addresses(configuration),
                    String.join(", ", contacts.addresses()));
            ask();
        }
    }

    private void ask() {
        if (roundsLeft > 0) {
            roundsLeft--;
            contacts.withNextAddress(address -> peers.send(address, 0, new MemberStatusMessage.StatusRequest(callId)));
            thread.schedule(RETRY_NANOS, roundsLeft > 0 ? this::ask : this::giveUp);
        }
    }

    private void giveUp() {
        if (!answered) {
            LOG.warn(
                    "no node has answered at {}: this node stays in the cluster that it belongs to, and --join is ignored",
                    String.join(", ", contacts.addresses()));
        }
    }

    /**
     * Compares the cluster id in a node's answer with this node's cluster id.
     *
     * @param cluster the sender's cluster id; 0 for none
     */
    public void onStatusAnswer(MemberStatusMessage.StatusReply answer, String sender, long cluster) {
        if (answer.call() != callId || roundsLeft == 0 || cluster == 0) {
            return;
        }
        answered = true;
        if (cluster == peers.clusterId()) {
            // The host name may also resolve to this node itself; in that case keep asking.
            roundsLeft = answer.storeId() == self ? roundsLeft : 0;
            return;
        }
        roundsLeft = 0;
        if (stopsOnMismatch) {
            failed.accept(new HuckException.StartFailed(
                    "ERR this directory belongs to a cluster that was created here, and the node at " + sender
                            + " belongs to another one. Nothing was changed. To continue with the data in this"
                            + " directory, omit --join; only if you do not need it, start with an empty directory to"
                            + " join the other cluster",
                    null));
        } else {
            LOG.warn(
                    "the node at {} belongs to another cluster. This node stays in its own, and --join is ignored",
                    sender);
        }
    }
}
