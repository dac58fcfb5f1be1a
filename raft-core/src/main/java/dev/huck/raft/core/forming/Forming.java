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
 * Forms a cluster with other nodes that start with empty directories, as {@link Pact} decides, or finds the one that is there.
 * Members answer too, so that later nodes find them. Loop stage only, unless stated otherwise.
 */
public final class Forming {
    private static final Logger LOG = LoggerFactory.getLogger("dev.huck.raft");
    private static final long ROUND = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long REST = TimeUnit.SECONDS.toNanos(2);
    /** So long a founder has to call those who promised to it, before they ask. */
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
    /** What is on disk. */
    private @Nullable Pledge pledge;

    private boolean writing;
    /** Whether this node still waits for a cluster to be formed or found. */
    private boolean looking;
    /** When it first saw a cluster; 0 for never. */
    private long sawCluster;

    private boolean stopped;

    /** Work on files. */
    @FunctionalInterface
    public interface FileWork {
        void run() throws IOException;
    }

    /** What the node does for this. */
    public interface Host {
        /** The configuration in force. */
        Configuration configuration();

        /** Whether a leader is known. */
        boolean hasLeader();

        /** Runs work in order with writes of the log, then a task in a turn of the loop. */
        void write(FileWork work, Runnable then);

        /**
         * Founds a cluster, or goes on with that.
         *
         * @param cluster its id
         * @param first payload of its first entry
         * @param then run in a turn of the loop, once both are on disk
         */
        void found(long cluster, byte[] first, Runnable then);

        /** Takes its place: as a member, or by asking the cluster that is there. */
        void takePlace();
    }

    /**
     * Reads what this node has committed itself to.
     *
     * @param self as the node describes itself
     * @param settings of a cluster that this node founds
     * @throws HuckException.StartFailed if nothing can look for others by name
     * @throws IOException if the disk can't tell what this node has promised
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

    /** Starts. */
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

    /** Whether it was to form a cluster, and has not heard from a leader yet. It may know members, but none that answers. */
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

    /** Addresses of members of the cluster with this name that have lately answered. */
    public Set<String> members() {
        return encounters.members();
    }

    /**
     * A node says who it is.
     *
     * @param sender its address
     * @param cluster its cluster; 0 for none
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

    /** A node answers that may be of the first release, which can't introduce itself. */
    public void answered(RollCall.Answer answer, String sender, long cluster) {
        if (answer.call() == self.storeId() && cluster != 0 && encounters.get(answer.storeId()) == null) {
            met(answer.storeId(), new Met(sender, true, null, environment.nanoTime()));
        }
    }

    /**
     * A node speaks that may belong to a cluster which this one does not find: it was told only of itself, say, or of others that
     * look for the cluster, too.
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
                forget(); // An operator has added this node to another one meanwhile.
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

    /** Nobody hears of a decision before it is on disk. */
    private void write(Pledge next, Runnable then) {
        writing = true;
        host.write(() -> file.write(next), () -> {
            writing = false;
            pledge = next;
            then.run();
        });
    }

    /** The cluster is in the node file: nothing else is needed now. */
    private void forget() {
        pledge = null;
        host.write(file::delete, () -> {});
    }

    // ---- for people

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

    /** Which nodes this one waits for; empty if it belongs to a cluster, or only looks for one. Any thread. */
    public String awaits() {
        return note.text();
    }

    /** Stops looking and being announced. */
    public void stop() {
        stopped = true;
        discoveries.forEach(Discovery::close);
    }
}
