package dev.huck.raft.core.members;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Options;
import dev.huck.raft.core.cluster.Change;
import dev.huck.raft.core.cluster.Configuration;
import dev.huck.raft.core.cluster.Member;
import dev.huck.raft.core.env.Environment;
import dev.huck.raft.core.env.Stage;
import dev.huck.raft.core.message.Admission.Confirm;
import dev.huck.raft.core.message.Admission.Invitation;
import dev.huck.raft.core.message.Admission.JoinReply;
import dev.huck.raft.core.message.Admission.JoinRequest;
import dev.huck.raft.core.peers.ContactPoints;
import dev.huck.raft.core.peers.Peers;
import dev.huck.raft.core.watch.View;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this node's entry in the configuration up to date. A new node asks to join, as only it knows its store id. If
 * the configuration has another address or other versions for this node, it announces the current ones until they are
 * corrected. Loop stage only.
 */
public final class OwnPlace {
    private static final Logger LOG = LoggerFactory.getLogger("dev.huck.raft");
    private static final String REFUSED = "ERR ";
    private static final long FIRST_RETRY = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long LAST_RETRY = TimeUnit.SECONDS.toNanos(2);
    private static final long FOR_EVER = Long.MAX_VALUE / 2;

    private final Environment environment;
    private final Stage stage;
    private final Peers peers;
    private final Member self;
    private final Supplier<View> view;
    private final Consumer<Change> propose;
    private final Consumer<Throwable> failed;

    private @Nullable ContactPoints joining;
    /** Members' addresses given to this node. */
    private @Nullable ContactPoints told;

    /** Whether the cluster was formed by nodes that were told of each other. */
    private boolean wasFormed;

    private boolean readmit;
    /** The last request that this node sent; null once it was carried out. */
    private @Nullable JoinRequest request;

    private String answer = "no answer";
    private int requests;
    /** The number of requests after which this node was first refused; 0 if it was not. */
    private int refusedAfter;
    /** Whether the cluster has added this node. It may not have the entry that says so yet. */
    private boolean isAccepted;
    /** Whether a leader has said that an entry which adds this node is committed. */
    private boolean wasAdded;
    /** Whether a configuration has named this node since it started. */
    private boolean wasNamed;

    private long giveUpAt;
    private long retry = FIRST_RETRY;
    private boolean announcing;
    private int turn;
    private boolean stopped;

    /**
     * Creates the object.
     *
     * @param self as the node describes itself
     * @param view returns the core's current view
     * @param propose takes a change if this node leads
     * @param failed called with the error that stops the node
     */
    public OwnPlace(
            Environment environment,
            Stage stage,
            Peers peers,
            Member self,
            Supplier<View> view,
            Consumer<Change> propose,
            Consumer<Throwable> failed) {
        this.environment = environment;
        this.stage = stage;
        this.peers = peers;
        this.self = self;
        this.view = view;
        this.propose = propose;
        this.failed = failed;
    }

    /** Starts: joins a cluster, or announces this node's address and versions, if needed. */
    public void start(Options options) {
        Configuration configuration = view.get().configuration();
        told = contacts(options, options.join().filter(address -> !address.equals(self.address())));
        wasFormed = options.expect() > 0;
        stage.schedule(LAST_RETRY, this::lookAround);
        if (configuration.member(self.storeId()) != null) {
            announce();
        } else if (!configuration.members().isEmpty()) {
            LOG.warn(
                    "this node is not a member in its newest configuration ({}): waiting to hear from one of the"
                            + " members. If it was removed, empty its directory and start it with --join",
                    addresses(configuration));
        } else if (options.join().isPresent() || options.discover().isPresent()) {
            joining = contacts(options, options.join());
            readmit = options.readmit();
            // Nodes that form a cluster together don't know how long the others will take.
            long patience =
                    options.expect() > 0 ? FOR_EVER : options.joinTimeout().toNanos();
            giveUpAt = environment.nanoTime() + patience;
            LOG.info(
                    "joining the cluster at {}{}",
                    joining,
                    patience == FOR_EVER
                            ? ""
                            : ", for at most " + options.joinTimeout().toMillis() + " ms");
            askToJoin();
        } else {
            LOG.warn(
                    "this node has never joined a cluster and waits to be invited to one: start it with --join and"
                            + " the address of a member, or run RAFTADDPEER {} at the leader; to create a new cluster,"
                            + " empty {}",
                    self.address(),
                    options.directory().toAbsolutePath());
        }
    }

    private @Nullable ContactPoints contacts(Options options, Optional<String> addresses) {
        return addresses.isPresent() || options.discover().isPresent()
                ? peers.contacts(addresses.orElse(""), stage)
                : null;
    }

    static String addresses(Configuration configuration) {
        return configuration.members().stream().map(Member::address).collect(Collectors.joining(", "));
    }

    // ---- joining

    /**
     * Repeats the request, with increasing pauses, until the cluster has accepted or refused this node, or time is up.
     * Only a committed configuration counts: another may be lost together with its leader, and then no other node knows
     * this one.
     */
    private void askToJoin() {
        ContactPoints contacts = joining;
        if (contacts == null) {
            return;
        }
        View seen = view.get();
        boolean isNamed = seen.configuration().member(self.storeId()) != null;
        if (isNamed && seen.configuration().index() <= seen.commitIndex()) {
            joined();
            return;
        }
        if (!isNamed && wasNamed && wasAdded) {
            joining = null; // An operator has removed it since it last looked.
            return;
        }
        if (!isNamed && environment.nanoTime() - giveUpAt > 0) {
            joining = null;
            failed.accept(new HuckException.StartFailed(
                    "ERR could not join the cluster at " + contacts + ": "
                            + (!contacts.isNowhere()
                                    ? answer
                                    : contacts.addresses().isEmpty() ? "none was found" : "unknown host name")
                            + ". Check that a member runs there and that it can reach " + self.address(),
                    new TimeoutException()));
            return;
        }
        requests++;
        JoinRequest wish = request(new JoinRequest(self, false, readmit));
        contacts.next(place -> peers.send(place, 0, wish));
        stage.schedule(nextRetry(), this::askToJoin);
    }

    private JoinRequest request(JoinRequest next) {
        request = next;
        return next;
    }

    /** A leader wants to know whether this node's request still holds. */
    public void confirm(Confirm question, String leader) {
        JoinRequest wish = request;
        if (wish != null && question.storeId() == self.storeId()) {
            peers.send(leader, 0, new JoinRequest(wish.member(), false, wish.readmit(), question.basis()));
        }
    }

    private void joined() {
        joining = null;
        LOG.info("this node has joined the cluster: {}", addresses(view.get().configuration()));
    }

    private long nextRetry() {
        retry = Math.min(LAST_RETRY, retry * 3 / 2);
        return retry;
    }

    /** The cluster's answer to a request to join. */
    public void replied(JoinReply reply) {
        if (reply.storeId() != self.storeId()) {
            return;
        }
        wasAdded |= reply.accepted();
        isAccepted |= reply.accepted() || view.get().leader() != 0; // A leader only speaks to members.
        if (reply.accepted() || (joining != null && isAccepted)) {
            return; // A refusal that comes after that is late: it answers an earlier start of this node.
        }
        if (joining != null) {
            // Only an error about the request itself is final. A leader lost meanwhile (UNKNOWN) is not: the request is
            // repeated.
            if (reply.message().startsWith(REFUSED) && (refusedAfter == 0 || refusedAfter == requests)) {
                refusedAfter = requests; // It may answer an earlier start of this node: ask once more.
            } else if (reply.message().startsWith(REFUSED)) {
                joining = null;
                failed.accept(new HuckException.StartFailed(
                        "ERR the cluster refused this node: " + reply.message().substring(REFUSED.length()), null));
            } else if (!answer.equals(reply.message())) {
                answer = reply.message();
                LOG.info("the cluster at {} can't accept this node yet: {}; retrying", joining, answer);
            }
        } else if (announcing && reply.message().startsWith(REFUSED) && !answer.equals(reply.message())) {
            answer = reply.message();
            LOG.warn("the cluster does not recognise this node as a member: {}", answer.substring(REFUSED.length()));
        }
    }

    public void invited(Invitation invitation, long cluster) {
        // A removed node that still has its directory may return to the same cluster.
        boolean free = peers.clusterId() == 0 || peers.clusterId() == cluster;
        peers.send(
                invitation.leaderAddress(),
                0,
                free
                        ? request(new JoinRequest(
                                invitation.learner() ? self.as(Member.Part.LEARNER) : self, false, false))
                        : new JoinReply(
                                self.storeId(),
                                false,
                                "ERR the node at " + self.address()
                                        + " belongs to another cluster, and keeps its data; to join this one, it"
                                        + " must be started with an empty directory and --join"));
    }

    // ---- as a member

    /** The configuration in force has changed. */
    public void configurationChanged(Configuration configuration) {
        if (configuration.member(self.storeId()) != null) {
            request = null;
            wasNamed = true;
            announce();
        }
    }

    /** Announces this node until the configuration is correct: messages may be lost, and a correction truncated. */
    private void announce() {
        if (isMisplaced()) {
            speak();
        }
    }

    private void speak() {
        if (!announcing) {
            announcing = true;
            retry = FIRST_RETRY;
            stage.execute(this::announceOnce); // Not now: the core's effects are still being carried out.
        }
    }

    private boolean isMisplaced() {
        Member me = view.get().configuration().member(self.storeId());
        return me != null
                && !(me.address().equals(self.address()) && me.versions().equals(self.versions()));
    }

    /** Most nodes find their leader before this first runs. */
    private void lookAround() {
        if (!stopped) {
            if (isLost()) {
                speak();
            } else {
                callOthers();
            }
            stage.schedule(LAST_RETRY, this::lookAround);
        }
    }

    /**
     * Members that moved at the same time as all others may still look for the cluster where it was. One of them may be
     * at the address that this node was told: it answers, and passes the message on. And nodes that were to form the cluster, too,
     * may have started after that, and know none of its members.
     */
    private void callOthers() {
        View seen = view.get();
        boolean callsMembers = seen.leader() == self.storeId() && !seen.silent().isEmpty();
        List<Member> members = seen.configuration().members();
        boolean callsLateOnes = wasFormed && seen.configuration().member(self.storeId()) != null;
        if (told != null && (callsMembers || callsLateOnes)) {
            told.next(place -> {
                if (callsMembers
                        || members.stream().noneMatch(member -> member.address().equals(place))) {
                    peers.send(place, 0, new JoinRequest(self.as(Member.Part.VOTER), false, false));
                }
            });
        }
    }

    /**
     * Whether this node has no leader. Maybe no leader can find it: all nodes may have moved at once; its address may
     * be in an entry of its own log that was never committed; or it moved before its log reached the entry with its
     * address. A node whose log says that it was removed stays silent, unless it was told where the cluster is: it may
     * have been added again since. This announces it, but does not ask to join.
     */
    private boolean isLost() {
        View seen = view.get();
        return seen.leader() == 0 && !seen.configuration().members().isEmpty() && (!seen.removed() || told != null);
    }

    private void announceOnce() {
        if (stopped || !(isMisplaced() || isLost())) {
            announcing = false;
            return;
        }
        View seen = view.get();
        if (seen.leader() == self.storeId()) {
            propose.accept(Change.of(new Change.Update(self.storeId(), self.address(), self.versions())));
        } else {
            // Sent as a voter, which a joining node never does. So if this node was removed, it is not taken for a
            // request to rejoin.
            JoinRequest here = request(
                    joining != null
                            ? new JoinRequest(self, false, readmit)
                            : new JoinRequest(self.as(Member.Part.VOTER), false, false));
            if (seen.leader() != 0) {
                peers.send(seen.leader(), here);
            } else {
                announceToNext(seen.configuration(), here);
            }
        }
        stage.schedule(nextRetry(), this::announceOnce);
    }

    /** Sends to the next member, and to the next address that this node was told; they pass the message on. */
    private void announceToNext(Configuration configuration, JoinRequest here) {
        List<Member> others = configuration.members().stream()
                .filter(member -> member.storeId() != self.storeId())
                .toList();
        if (!others.isEmpty()) {
            peers.send(others.get(turn++ % others.size()).storeId(), here);
        }
        if (told != null) {
            told.next(place -> peers.send(place, 0, here));
        }
    }

    public void stop() {
        joining = null;
        stopped = true;
    }
}
