package dev.huck.raft.core.forming;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.spi.Discovery;
import dev.huck.raft.api.spi.DiscoveryProvider;
import dev.huck.raft.core.cluster.Configuration;
import dev.huck.raft.core.cluster.Configuration.Settings;
import dev.huck.raft.core.cluster.Member;
import dev.huck.raft.core.entry.Entries;
import dev.huck.raft.core.env.Environment;
import dev.huck.raft.core.env.Stage;
import dev.huck.raft.core.forming.Encounters.Met;
import dev.huck.raft.core.forming.Pact.Found;
import dev.huck.raft.core.forming.Pact.Join;
import dev.huck.raft.core.forming.Pact.Promise;
import dev.huck.raft.core.forming.Pact.Standing;
import dev.huck.raft.core.forming.Pact.Step;
import dev.huck.raft.core.forming.Pact.Wait;
import dev.huck.raft.core.message.Introduction;
import dev.huck.raft.core.message.RollCall;
import dev.huck.raft.core.peers.ContactPoints;
import dev.huck.raft.core.peers.Peers;
import dev.huck.raft.core.storage.PledgeFile;
import dev.huck.raft.core.storage.PledgeFile.Pledge;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Bootstraps a cluster together with other nodes that start with empty directories, as {@link Pact} decides, or
 * discovers a cluster that already exists. Members of a cluster answer discovery requests too, so that later nodes find
 * them. Runs only on the event-loop thread, unless stated otherwise.
 */
public final class Forming {
    private static final Logger LOG = LoggerFactory.getLogger("dev.huck.raft");
    private static final long ROUND = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long REST = TimeUnit.SECONDS.toNanos(2);
    /** How long a node that has promised waits to be contacted by the new cluster before it asks to join. */
    private static final long CALL = TimeUnit.SECONDS.toNanos(5);

    private static final int MOST_ASKED = 100;

    private final Environment environment;
    private final Stage stage;
    private final Peers peers;
    private final Member self;
    private final Settings settings;
    private final String name;
    private final int expect;
    private final @Nullable ContactPoints told;
    private final List<DiscoveryProvider> providers;
    private final PledgeFile file;
    private final Host host;
    private final Encounters encounters;
    private final WaitingNote note = new WaitingNote();
    private List<Discovery> discoveries = List.of();
    /** The promise or founding decision that is stored on disk; null if there is none. */
    private @Nullable Pledge pledge;

    private boolean writing;
    /** Whether this node still waits for a cluster to be created or discovered. */
    private boolean looking;
    /** When this node first discovered an existing cluster; 0 if it has not. */
    private long sawCluster;

    private boolean stopped;

    /** A task that reads or writes files. */
    @FunctionalInterface
    public interface FileWork {
        void run() throws IOException;
    }

    /** The operations that the bootstrap needs from its node. */
    public interface Host {
        /** Returns the node's current cluster configuration. */
        Configuration configuration();

        /** Whether a leader is known. */
        boolean hasLeader();

        /** Runs a file task in order with the log's writes, and afterwards a callback on the event loop. */
        void write(FileWork work, Runnable then);

        /**
         * Creates a cluster, or resumes an interrupted creation.
         *
         * @param cluster the new cluster's id
         * @param first the payload of the cluster's first log entry
         * @param then runs on the event loop once the id and the entry are on disk
         */
        void found(long cluster, byte[] first, Runnable then);

        /** Ends the bootstrap: the node continues as a member, or asks to join the existing cluster. */
        void takePlace();
    }

    /**
     * Reads from disk any promise or founding decision that this node made in an earlier run.
     *
     * @param self this node's description of itself
     * @param settings the settings of a cluster that this node creates
     * @throws HuckException.StartFailed if {@code --discover} is given but no discovery provider is installed
     * @throws IOException if the file with this node's promise can't be read
     */
    public Forming(
            Environment environment,
            Stage stage,
            Peers peers,
            Member self,
            Options options,
            Settings settings,
            Host host)
            throws IOException {
        this.environment = environment;
        this.stage = stage;
        this.peers = peers;
        this.self = self;
        this.settings = settings;
        this.host = host;
        this.name = options.discover().orElse("");
        this.expect = options.expect();
        this.told = options.join()
                .map(addresses -> peers.contacts(addresses, stage))
                .orElse(null);
        this.providers = name.isEmpty() ? List.of() : environment.discoveryProviders();
        if (!name.isEmpty() && providers.isEmpty()) {
            throw new HuckException.StartFailed(
                    "ERR no discovery provider is installed (--discover): add the module discovery-mdns, or name"
                            + " them with --join",
                    null);
        }
        this.file = new PledgeFile(environment.disk(), self.storeId());
        this.encounters = new Encounters(self, expect);
        this.pledge = peers.clusterId() == 0 ? file.read() : null;
    }

    /** Opens the discovery providers, resumes an interrupted cluster creation, and runs the first discovery round. */
    public void start() {
        discoveries = providers.stream()
                .map(provider -> provider.open(name, Long.toHexString(self.storeId()), self.address()))
                .toList();
        Pledge before = pledge;
        if (before != null && before.founds()) {
            found(before);
        }
        looking = host.configuration().members().isEmpty() && (expect > 0 || (pledge != null && pledge.founds()));
        if (!looking) {
            host.takePlace();
        }
        round();
    }

    private boolean isInCluster() {
        return peers.clusterId() != 0 || !host.configuration().members().isEmpty();
    }

    /**
     * Whether this node was started to bootstrap a cluster and has no configuration yet. It may know members, but no
     * leader has contacted it.
     */
    private boolean isOutside() {
        return expect > 0 && host.configuration().members().isEmpty();
    }

    private void round() {
        if (stopped) {
            return;
        }
        encounters.forgetOld(environment.nanoTime());
        if (looking || !host.hasLeader()) {
            ask();
        }
        decide();
        if (pledge != null && !pledge.founds() && peers.clusterId() != 0) {
            forget();
        }
        if (looking || isOutside() || pledge != null || !discoveries.isEmpty()) {
            stage.schedule(looking ? ROUND : REST, this::round);
        }
    }

    private void ask() {
        Set<String> hints = new TreeSet<>();
        if (isOutside()) {
            hints.addAll(encounters.named());
            hints.addAll(encounters.members());
        }
        discoveries.forEach(discovery -> hints.addAll(discovery.found()));
        hints.remove(self.address());
        Introduction mine = introduction(true);
        hints.stream().limit(MOST_ASKED).forEach(address -> peers.send(address, 0, mine));
        if (told != null && isOutside()) {
            told.all(address -> {
                if (!hints.contains(address)) {
                    peers.send(address, 0, introduction(true));
                }
                peers.send(address, 0, new RollCall.Question(self.storeId()));
            });
        }
    }

    private Introduction introduction(boolean asks) {
        Pledge current = pledge;
        return new Introduction(
                asks, name, expect, self, current == null ? 0 : current.promisedTo(), encounters.known());
    }

    /** Returns the addresses of recently seen members of the cluster that has this node's discovery name. */
    public Set<String> members() {
        return encounters.members();
    }

    /**
     * Handles another node's introduction, and answers it if the sender asks for that.
     *
     * @param sender the sender's address
     * @param cluster the sender's cluster id; 0 for none
     */
    public void met(Introduction introduction, String sender, long cluster) {
        if (introduction.asks()) {
            peers.send(sender, 0, introduction(false));
        }
        if (name.isEmpty()
                || introduction.name().isEmpty()
                || introduction.name().equals(name)) {
            met(introduction.member().storeId(), new Met(sender, cluster != 0, introduction, environment.nanoTime()));
        }
    }

    /**
     * Handles a status answer, which is the only way to discover a member of the first release, as such nodes send no
     * introductions.
     */
    public void answered(RollCall.Answer answer, String sender, long cluster) {
        if (answer.call() == self.storeId() && cluster != 0 && encounters.get(answer.storeId()) == null) {
            met(answer.storeId(), new Met(sender, true, null, environment.nanoTime()));
        }
    }

    /**
     * Sends an introduction to a node of a cluster that has contacted this node. This node may have no other way to
     * find that cluster, for example if it was given only its own address or those of other bootstrapping nodes.
     */
    public void spoke(String sender, long cluster) {
        if (isOutside() && cluster != 0) {
            peers.send(sender, 0, introduction(true));
        }
    }

    private void met(long store, Met node) {
        encounters.add(store, node);
        decide();
    }

    // ---- decisions

    private void decide() {
        if (!looking || writing) {
            return;
        }
        String obstacle = encounters.obstacle();
        List<Standing> others = encounters.standings();
        Pledge current = pledge;
        long promisedTo = current == null ? 0 : current.promisedTo();
        Step step =
                isInCluster() ? new Join() : Pact.next(new Standing(self.storeId(), false, promisedTo), expect, others);
        if (step instanceof Join) {
            join();
        } else if (obstacle != null) {
            note.say(obstacle, environment.nanoTime());
        } else if (step instanceof Promise promise) {
            promise(promise.to());
        } else if (step instanceof Found found) {
            found(encounters.described(found.with()));
        } else if (step instanceof Wait) {
            note.say(awaited(current), environment.nanoTime());
        } else {
            throw new AssertionError(step);
        }
    }

    private void join() {
        long now = environment.nanoTime();
        if (sawCluster == 0) {
            sawCluster = now;
        }
        boolean isCalled = !host.configuration().members().isEmpty();
        if (isCalled || pledge == null || now - sawCluster > CALL) {
            looking = false;
            note.clear();
            host.takePlace();
        }
    }

    private void promise(long to) {
        Met node = encounters.get(to);
        String who = node == null ? "the node with store " + Long.toHexString(to) : node.toString();
        write(Pledge.promise(to, who), this::ask);
    }

    private void found(List<Member> others) {
        List<Member> members = new ArrayList<>(others);
        members.add(self);
        int machine = members.stream()
                .mapToInt(member -> member.versions().machineMax())
                .min()
                .getAsInt();
        Configuration first = new Configuration(
                1, members.stream().map(member -> member.as(Member.Part.VOTER)).toList(), settings, machine);
        long cluster = environment.random().nextLong() | 1;
        Pledge founding = Pledge.founding(cluster, Entries.configuration(environment.wallNanos(), first));
        write(founding, () -> {
            if (isInCluster()) {
                forget(); // An operator has meanwhile added this node to another cluster.
            } else {
                LOG.info(
                        "founding a cluster of {} nodes: {}",
                        members.size(),
                        members.stream().map(Member::address).collect(Collectors.joining(", ")));
                found(founding);
            }
        });
    }

    private void found(Pledge founding) {
        host.found(founding.cluster(), founding.first(), this::forget);
    }

    /** Writes a decision to disk; other nodes learn of the decision only after it is durable. */
    private void write(Pledge next, Runnable then) {
        writing = true;
        host.write(() -> file.write(next), () -> {
            writing = false;
            pledge = next;
            then.run();
        });
    }

    /** Deletes the promise file, which is not needed once the cluster's id is in the node file. */
    private void forget() {
        pledge = null;
        host.write(file::delete, () -> {});
    }

    // ---- status for operators

    private String awaited(@Nullable Pledge current) {
        if (current != null) {
            Met node = encounters.get(current.promisedTo());
            return "this node waits for " + current.name() + ", which is to create the cluster"
                    + (node == null ? " and does not answer" : "");
        }
        List<Met> there = encounters.candidates();
        int missing = expect - 1 - there.size();
        String found = there.stream().map(Met::toString).collect(Collectors.joining(", "));
        return missing > 0
                ? "this node waits for " + missing + " more of " + expect + " nodes"
                        + (there.isEmpty() ? "; has found none yet" : "; has found " + found)
                : "this node waits for " + found + " to agree on a cluster";
    }

    /**
     * Describes which nodes this node waits for; empty if it belongs to a cluster or only wants to join one.
     * Thread-safe.
     */
    public String awaits() {
        return note.text();
    }

    /** Stops discovering other nodes and announcing this node. */
    public void stop() {
        stopped = true;
        discoveries.forEach(Discovery::close);
    }
}
