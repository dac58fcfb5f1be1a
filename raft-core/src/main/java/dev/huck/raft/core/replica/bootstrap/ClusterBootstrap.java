package dev.huck.raft.core.replica.bootstrap;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.spi.Discovery;
import dev.huck.raft.api.spi.DiscoveryProvider;
import dev.huck.raft.core.replica.bootstrap.BootstrapElection.BootstrapStep;
import dev.huck.raft.core.replica.bootstrap.BootstrapElection.CreateCluster;
import dev.huck.raft.core.replica.bootstrap.BootstrapElection.JoinCluster;
import dev.huck.raft.core.replica.bootstrap.BootstrapElection.NodeState;
import dev.huck.raft.core.replica.bootstrap.BootstrapElection.PromiseToFounder;
import dev.huck.raft.core.replica.bootstrap.BootstrapElection.WaitForPeers;
import dev.huck.raft.core.replica.bootstrap.DiscoveredPeers.DiscoveredPeer;
import dev.huck.raft.core.replica.peer.ClusterContactAddresses;
import dev.huck.raft.core.replica.peer.PeerMessenger;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Configuration.Settings;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.logging.EngineLogger;
import dev.huck.runtime.message.BootstrapAnnouncement;
import dev.huck.runtime.message.MemberStatusMessage;
import dev.huck.runtime.storage.BootstrapVoteFile;
import dev.huck.runtime.storage.BootstrapVoteFile.BootstrapVote;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Bootstraps a cluster together with other nodes that start with empty directories, as {@link BootstrapElection} decides, or
 * discovers a cluster that already exists. Members of a cluster answer discovery requests too, so that later nodes find
 * them. Runs only on the event-loop thread, unless stated otherwise.
 */
public final class ClusterBootstrap {
    private static final Logger LOG = EngineLogger.of("dev.huck.raft");
    private static final long ROUND_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long CLOCK_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long IDLE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);
    /** How long a node that has promised waits to be contacted by the new cluster before it asks to join. */
    private static final long FOUNDER_CONTACT_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final int MAX_ADDRESSES_PER_ROUND = 100;

    private final NodeEnvironment environment;
    private final EventThread thread;
    private final PeerMessenger peers;
    private final Member self;
    private final Settings settings;
    private final String name;
    private final int expect;
    private final @Nullable ClusterContactAddresses joinAddresses;
    private final List<DiscoveryProvider> providers;
    private final BootstrapVoteFile file;
    private final NodeCallbacks host;
    private final DiscoveredPeers discovered;
    private final BootstrapStatus status = new BootstrapStatus();
    private List<Discovery> discoveries = List.of();
    /** The promise or founding decision that is stored on disk; null if there is none. */
    private @Nullable BootstrapVote pledge;

    private boolean writing;
    private boolean awaitsClocks;
    /** Whether this node still waits for a cluster to be created or discovered. */
    private boolean bootstrapping;
    /** When this node first discovered an existing cluster; 0 if it has not. */
    private long clusterFirstSeenAt;

    private boolean stopped;

    /** A task that reads or writes files. */
    @FunctionalInterface
    public interface FileTask {
        void run() throws IOException;
    }

    /** The operations that the bootstrap needs from its node. */
    public interface NodeCallbacks {
        /** Returns the node's current cluster configuration. */
        Configuration configuration();

        /** Whether a leader is known. */
        boolean hasLeader();

        /** Returns the time of day on which a new cluster's members agree; 0 until they have been asked. */
        long timeAmong(Configuration first);

        /** Runs a file task in order with the log's writes, and afterwards a callback on the event loop. */
        void write(FileTask work, Runnable then);

        /**
         * Creates a cluster, or resumes an interrupted creation.
         *
         * @param cluster the new cluster's id
         * @param first the payload of the cluster's first log entry
         * @param then runs on the event loop once the id and the entry are on disk
         */
        void createCluster(long cluster, byte[] first, Runnable then);

        /** Ends the bootstrap: the node continues as a member, or asks to join the existing cluster. */
        void registerWithCluster();
    }

    /**
     * Reads from disk any promise or founding decision that this node made in an earlier run.
     *
     * @param self this node's description of itself
     * @param settings the settings of a cluster that this node creates
     * @throws HuckException.StartFailed if {@code --discover} is given but no discovery provider is installed
     * @throws IOException if the file with this node's promise can't be read
     */
    public ClusterBootstrap(
            NodeEnvironment environment,
            EventThread thread,
            PeerMessenger peers,
            Member self,
            Options options,
            Settings settings,
            NodeCallbacks host)
            throws IOException {
        this.environment = environment;
        this.thread = thread;
        this.peers = peers;
        this.self = self;
        this.settings = settings;
        this.host = host;
        this.name = options.discover().orElse("");
        this.expect = options.expect();
        this.joinAddresses = options.join()
                .map(addresses -> peers.contacts(addresses, thread))
                .orElse(null);
        this.providers = name.isEmpty() ? List.of() : environment.discoveryProviders();
        if (!name.isEmpty() && providers.isEmpty()) {
            throw new HuckException.StartFailed(
                    "ERR no discovery provider is installed (--discover): add the module discovery-mdns, or name"
                            + " them with --join",
                    null);
        }
        this.file = new BootstrapVoteFile(environment.disk(), self.storeId());
        this.discovered = new DiscoveredPeers(self, expect);
        this.pledge = peers.clusterId() == 0 ? file.read() : null;
    }

    /** Opens the discovery providers, resumes an interrupted cluster creation, and runs the first discovery round. */
    public void start() {
        discoveries = providers.stream()
                .map(provider -> provider.open(name, Long.toHexString(self.storeId()), self.address()))
                .toList();
        BootstrapVote before = pledge;
        if (before != null && before.createsCluster()) {
            createCluster(before);
        }
        bootstrapping =
                host.configuration().members().isEmpty() && (expect > 0 || (pledge != null && pledge.createsCluster()));
        if (!bootstrapping) {
            host.registerWithCluster();
        }
        runRound();
    }

    private boolean isInCluster() {
        return peers.clusterId() != 0 || !host.configuration().members().isEmpty();
    }

    /**
     * Whether this node was started to bootstrap a cluster and has no configuration yet. It may know members, but no
     * leader has contacted it.
     */
    private boolean isAwaitingFirstConfiguration() {
        return expect > 0 && host.configuration().members().isEmpty();
    }

    private void runRound() {
        if (stopped) {
            return;
        }
        discovered.removeExpired(environment.nanoTime());
        if (bootstrapping || !host.hasLeader()) {
            sendIntroductions();
        }
        decide();
        if (pledge != null && !pledge.createsCluster() && peers.clusterId() != 0) {
            deletePromise();
        }
        if (bootstrapping || isAwaitingFirstConfiguration() || pledge != null || !discoveries.isEmpty()) {
            thread.schedule(bootstrapping ? ROUND_INTERVAL_NANOS : IDLE_INTERVAL_NANOS, this::runRound);
        }
    }

    private void sendIntroductions() {
        Set<String> hints = new TreeSet<>();
        if (isAwaitingFirstConfiguration()) {
            hints.addAll(discovered.gossipedAddresses());
            hints.addAll(discovered.memberAddresses());
        }
        discoveries.forEach(discovery -> hints.addAll(discovery.found()));
        hints.remove(self.address());
        BootstrapAnnouncement mine = introduction(true);
        hints.stream().limit(MAX_ADDRESSES_PER_ROUND).forEach(address -> peers.send(address, 0, mine));
        if (joinAddresses != null && isAwaitingFirstConfiguration()) {
            joinAddresses.forEachAddress(address -> {
                if (!hints.contains(address)) {
                    peers.send(address, 0, introduction(true));
                }
                peers.send(address, 0, new MemberStatusMessage.StatusRequest(self.storeId()));
            });
        }
    }

    private BootstrapAnnouncement introduction(boolean asks) {
        BootstrapVote current = pledge;
        return new BootstrapAnnouncement(
                asks, name, expect, self, current == null ? 0 : current.promisedTo(), discovered.allAddresses());
    }

    /** Returns the addresses of recently seen members of the cluster that has this node's discovery name. */
    public Set<String> members() {
        return discovered.memberAddresses();
    }

    /**
     * Handles another node's introduction, and answers it if the sender asks for an answer.
     *
     * @param cluster the sender's cluster id; 0 for none
     */
    public void onIntroduction(BootstrapAnnouncement introduction, String sender, long cluster) {
        if (introduction.asks()) {
            peers.send(sender, 0, introduction(false));
        }
        if (name.isEmpty()
                || introduction.name().isEmpty()
                || introduction.name().equals(name)) {
            onIntroduction(
                    introduction.member().storeId(),
                    new DiscoveredPeer(sender, cluster != 0, introduction, environment.nanoTime()));
        }
    }

    /**
     * Handles a status answer, which shows a member of a cluster even if its introduction is missing.
     */
    public void onStatusAnswer(MemberStatusMessage.StatusReply answer, String sender, long cluster) {
        if (answer.call() == self.storeId() && cluster != 0 && discovered.get(answer.storeId()) == null) {
            onIntroduction(answer.storeId(), new DiscoveredPeer(sender, true, null, environment.nanoTime()));
        }
    }

    /**
     * Sends an introduction to a node of a cluster that has contacted this node. This node may have no other way to
     * find that cluster, for example if it was given only its own address or those of other bootstrapping nodes.
     */
    public void onMessageFrom(String sender, long cluster) {
        if (isAwaitingFirstConfiguration() && cluster != 0) {
            peers.send(sender, 0, introduction(true));
        }
    }

    private void onIntroduction(long store, DiscoveredPeer node) {
        discovered.add(store, node);
        decide();
    }

    // ---- decisions

    private void decide() {
        if (!bootstrapping || writing) {
            return;
        }
        String obstacle = discovered.obstacle();
        List<NodeState> others = discovered.bootstrapStates();
        BootstrapVote current = pledge;
        long promisedTo = current == null ? 0 : current.promisedTo();
        BootstrapStep step = isInCluster()
                ? new JoinCluster()
                : BootstrapElection.nextStep(new NodeState(self.storeId(), false, promisedTo), expect, others);
        if (step instanceof JoinCluster) {
            join();
        } else if (obstacle != null) {
            status.update(obstacle, environment.nanoTime());
        } else if (step instanceof PromiseToFounder promise) {
            promise(promise.to());
        } else if (step instanceof CreateCluster found) {
            createCluster(discovered.membersOf(found.otherMembers()));
        } else if (step instanceof WaitForPeers) {
            status.update(describeWait(current), environment.nanoTime());
        } else {
            throw new AssertionError(step);
        }
    }

    private void join() {
        long now = environment.nanoTime();
        if (clusterFirstSeenAt == 0) {
            clusterFirstSeenAt = now;
        }
        boolean hasConfiguration = !host.configuration().members().isEmpty();
        if (hasConfiguration || pledge == null || now - clusterFirstSeenAt > FOUNDER_CONTACT_TIMEOUT_NANOS) {
            bootstrapping = false;
            status.clear();
            host.registerWithCluster();
        }
    }

    private void promise(long to) {
        DiscoveredPeer node = discovered.get(to);
        String who = node == null ? "the node with store " + Long.toHexString(to) : node.toString();
        write(BootstrapVote.promise(to, who), this::sendIntroductions);
    }

    private void createCluster(List<Member> others) {
        List<Member> members = new ArrayList<>(others);
        members.add(self);
        int machine = members.stream()
                .mapToInt(member -> member.versions().machineMax())
                .min()
                .getAsInt();
        Configuration first = new Configuration(
                1,
                members.stream()
                        .map(member -> member.withVotingStatus(Member.VotingStatus.VOTER))
                        .toList(),
                settings,
                machine);
        long time = host.timeAmong(first);
        if (time == 0) {
            if (!awaitsClocks) {
                awaitsClocks = true;
                thread.schedule(CLOCK_RETRY_NANOS, () -> {
                    awaitsClocks = false;
                    decide();
                });
            }
            return;
        }
        long cluster = environment.random().nextLong() | 1;
        BootstrapVote founding = BootstrapVote.createCluster(cluster, LogEntryCodec.configuration(time, first));
        write(founding, () -> {
            if (isInCluster()) {
                deletePromise(); // An operator has meanwhile added this node to another cluster.
            } else {
                LOG.info(
                        "founding a cluster of {} nodes: {}",
                        members.size(),
                        members.stream().map(Member::address).collect(Collectors.joining(", ")));
                createCluster(founding);
            }
        });
    }

    private void createCluster(BootstrapVote founding) {
        host.createCluster(founding.cluster(), founding.first(), this::deletePromise);
    }

    /** Writes a decision to disk; other nodes learn of the decision only after it is durable. */
    private void write(BootstrapVote next, Runnable then) {
        writing = true;
        host.write(() -> file.write(next), () -> {
            writing = false;
            pledge = next;
            then.run();
        });
    }

    /** Deletes the promise file, which is not needed once the cluster's id is in the node file. */
    private void deletePromise() {
        pledge = null;
        host.write(file::delete, () -> {});
    }

    // ---- status for operators

    private String describeWait(@Nullable BootstrapVote current) {
        if (current != null) {
            DiscoveredPeer node = discovered.get(current.promisedTo());
            return "this node waits for " + current.name() + ", which is to create the cluster"
                    + (node == null ? " and does not answer" : "");
        }
        List<DiscoveredPeer> there = discovered.candidates();
        int missing = expect - 1 - there.size();
        String found = there.stream().map(DiscoveredPeer::toString).collect(Collectors.joining(", "));
        return missing > 0
                ? "this node waits for " + missing + " more of " + expect + " nodes"
                        + (there.isEmpty() ? "; has found none yet" : "; has found " + found)
                : "this node waits for " + found + " to agree on a cluster";
    }

    /**
     * Describes which nodes this node waits for; empty if it belongs to a cluster or only wants to join one.
     * Thread-safe.
     */
    public String waitReason() {
        return status.text();
    }

    /** Stops discovering other nodes and announcing this node. */
    public void stop() {
        stopped = true;
        discoveries.forEach(Discovery::close);
    }
}
