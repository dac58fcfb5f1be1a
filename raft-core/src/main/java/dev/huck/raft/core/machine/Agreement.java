package dev.huck.raft.core.machine;

import dev.huck.raft.core.cluster.Configuration;
import dev.huck.raft.core.cluster.Member;
import dev.huck.raft.core.contract.Divergence;
import dev.huck.raft.core.contract.Mail;
import dev.huck.raft.core.env.Stage;
import dev.huck.raft.core.message.Comparison.Answer;
import dev.huck.raft.core.message.Comparison.Question;
import dev.huck.raft.core.message.Comparison.Report;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Detects members whose state machines have diverged. Each member sends its state digest to all other members once a
 * second. A node that receives a different digest asks all members for their digests at that index, bisects for the
 * first differing entry, and determines which member differs from the majority. State machine thread only.
 */
public final class Agreement {
    private static final long PERIOD = TimeUnit.SECONDS.toNanos(1);
    private static final long PATIENCE = TimeUnit.SECONDS.toNanos(1);

    private final long self;
    private final Mail mail;
    private final Stage stage;
    private final Consumer<Runnable> inbox;
    private final MachineState state;
    private final LongSupplier clock;
    private final ClockWatch clocks;
    private final Consumer<Divergence> found;
    private final Digest digest;
    /** For each peer, the oldest digest report about an entry that this node has not applied yet. */
    private final Map<Long, Report> waiting = new TreeMap<>();
    /** For each peer with a different state, the divergence that was last reported. */
    private final Map<Long, Divergence> named = new TreeMap<>();

    private @Nullable Inquiry inquiry;
    private long calls;
    private boolean ended;

    /**
     * A search for the first entry at which two states differ, starting from the index at which a difference was
     * noticed.
     */
    private static final class Inquiry {
        /** The id of the current digest request. */
        long call;
        /** This node's digest at the index at which the search started. */
        final long mine;
        /** The store ids of the members, grouped by their digest. */
        final Map<Long, TreeSet<Long>> groups = new TreeMap<>();
        /** Each member's first response, which says how far back the member remembers digests. */
        final Map<Long, Answer> first = new TreeMap<>();
        /** The store id of the peer with which this node bisects; 0 while all members are being asked. */
        long partner;
        /**
         * The last index known to be equal, and the first index known to differ. Digests that the partner reported
         * before the search are ignored, because the partner may have restarted since then and computed different
         * results.
         */
        long low;

        long high;
        /** The partner's digest at {@link #high}. */
        long theirs;

        /** The first index whose digest both nodes remember, according to the partner's last response. */
        long oldest;
        /** The last index whose digest both nodes know. */
        long newest;
        /** Whether the bisection is finished and the partner is being asked to confirm that its state still differs. */
        boolean isConfirming;

        Inquiry(long call, long at, long mine) {
            this.call = call;
            this.high = at;
            this.mine = mine;
        }

        void heard(Answer answer) {
            first.put(answer.storeId(), answer);
            groups.computeIfAbsent(answer.digest(), any -> new TreeSet<>()).add(answer.storeId());
        }

        int answers() {
            return groups.values().stream().mapToInt(TreeSet::size).sum();
        }

        Set<Long> others() {
            Set<Long> others = new TreeSet<>();
            groups.forEach((digest, stores) -> {
                if (digest != mine) {
                    others.addAll(stores);
                }
            });
            return others;
        }
    }

    /**
     * Creates a detector that sends no digests until {@link #start} is called.
     *
     * @param clock this node's wall clock
     * @param found is notified once of each divergence
     */
    public Agreement(
            Mail mail,
            Stage stage,
            Consumer<Runnable> inbox,
            MachineState state,
            LongSupplier clock,
            Consumer<Divergence> found) {
        this.self = mail.self();
        this.mail = mail;
        this.stage = stage;
        this.inbox = inbox;
        this.state = state;
        this.clock = clock;
        this.clocks = new ClockWatch(mail);
        this.found = found;
        this.digest = state.digest();
        this.calls = clock.getAsLong(); // Responses to an earlier process of this node may still arrive, so request ids must not repeat.
    }

    public void start() {
        stage.schedule(PERIOD, () -> inbox.accept(this::report));
    }

    public void stop() {
        ended = true;
    }

    /** Discards all findings, because the state machine was restored from a snapshot. */
    public void restarted() {
        inquiry = null;
        waiting.clear();
        named.clear();
    }

    /** Compares the deferred digest reports whose entries this node has applied meanwhile. */
    public void moved() {
        if (!waiting.isEmpty()) {
            waiting.values().removeIf(report -> report.index() <= digest.index() && compare(report));
        }
    }

    private void report() {
        if (ended) {
            return;
        }
        Configuration configuration = state.configuration();
        if (state.suspect() == null && digest.index() > 0 && configuration.member(self) != null) {
            Report report = new Report(self, digest.index(), digest.value(), state.allWait() ? clock.getAsLong() : 0);
            toAll(configuration, member -> mail.send(member.address(), member.storeId(), report));
        }
        start();
    }

    private void toAll(Configuration configuration, Consumer<Member> what) {
        for (Member member : configuration.members()) {
            if (member.storeId() != self) {
                what.accept(member);
            }
        }
    }

    /** Handles a member's periodic digest report. */
    public void reported(Report report) {
        if (report.wallNanos() != 0) {
            clocks.told(report.storeId(), report.wallNanos(), clock.getAsLong());
        }
        if (state.suspect() != null || state.configuration().member(report.storeId()) == null) {
            return;
        }
        if (report.index() > digest.index()) {
            waiting.putIfAbsent(report.storeId(), report);
        } else {
            compare(report);
        }
    }

    private boolean compare(Report report) {
        if (!digest.knows(report.index())) {
            return true;
        }
        long peer = report.storeId();
        if (digest.at(report.index()) == report.digest()) {
            named.remove(peer);
        } else if (inquiry == null && !isSettled(named.get(peer))) {
            begin(report.index());
        }
        return true;
    }

    /**
     * A finding is final only if it names the single member that differs from the majority. Until then, members that
     * lagged or were down may still decide it.
     */
    private static boolean isSettled(@Nullable Divergence finding) {
        return finding != null && finding.alone() != 0;
    }

    // ---- the search

    private void begin(long at) {
        Inquiry begun = new Inquiry(++calls, at, digest.at(at));
        inquiry = begun;
        begun.heard(answer(begun.call, at));
        Configuration configuration = state.configuration();
        toAll(configuration, member -> ask(member.storeId(), begun.call, at));
        patience(begun, () -> {
            if (begun.partner == 0) {
                search(begun);
            }
        });
    }

    private void ask(long peer, long call, long index) {
        String address = mail.addressOf(peer);
        if (address != null) {
            mail.send(address, peer, new Question(call, index));
        }
    }

    private void patience(Inquiry of, Runnable otherwise) {
        stage.schedule(
                PATIENCE,
                () -> inbox.accept(() -> {
                    if (inquiry == of) {
                        otherwise.run();
                    }
                }));
    }

    /** Responds to another member's request for the digest at an index. */
    public void asked(Question question, String sender) {
        mail.send(sender, 0, answer(question.call(), question.index()));
    }

    private Answer answer(long call, long at) {
        return new Answer(call, self, at, digest.oldest(), digest.index(), digest.at(at));
    }

    /** Handles a member's response to a digest request. */
    public void answered(Answer answer) {
        Inquiry current = inquiry;
        if (current == null || answer.call() != current.call) {
            return;
        }
        if (current.partner == 0) {
            if (answer.isKnown() && state.configuration().member(answer.storeId()) != null) {
                current.heard(answer);
            }
            if (current.answers() == state.configuration().members().size()) {
                search(current);
            }
        } else if (answer.storeId() == current.partner && current.isConfirming) {
            confirmed(current, answer);
        } else if (answer.storeId() == current.partner) {
            range(current, answer);
            narrow(current, answer);
        }
    }

    /** Starts bisecting with one differing member, after all members have responded or the timeout has expired. */
    private void search(Inquiry current) {
        Answer partner = null;
        int most = 0;
        for (Map.Entry<Long, TreeSet<Long>> group : current.groups.entrySet()) {
            if (group.getKey() != current.mine && group.getValue().size() > most) {
                most = group.getValue().size();
                partner = farthest(current, group.getValue());
            }
        }
        if (partner == null || current.mine != digest.at(current.high)) {
            inquiry = null; // The differing state machine was rebuilt meanwhile, or its node has stopped responding.
            return;
        }
        current.partner = partner.storeId();
        current.theirs = partner.digest();
        range(current, partner);
        patience(current, () -> inquiry = null);
        next(current);
    }

    private static Answer farthest(Inquiry current, Set<Long> group) {
        return group.stream()
                .map(current.first::get)
                .min(Comparator.comparingLong(Answer::oldest))
                .orElseThrow();
    }

    private void range(Inquiry current, Answer of) {
        current.oldest = Math.max(of.oldest(), digest.oldest());
        current.newest = Math.min(of.newest(), digest.index());
    }

    private void next(Inquiry current) {
        if (current.high - current.low <= 1 || current.high <= current.oldest) {
            confirm(current);
            return;
        }
        // First check the oldest entry whose digest both nodes remember, then bisect.
        long middle = current.low < current.oldest ? current.oldest : (current.low + current.high) >>> 1;
        ask(current.partner, current.call, middle);
    }

    private void narrow(Inquiry current, Answer answer) {
        long at = answer.index();
        if (at <= current.low || at >= current.high) {
            return;
        }
        if (!answer.isKnown() && at > answer.newest()) {
            inquiry = null; // The partner was rebuilt meanwhile and has not caught up, so the search might never end.
            return;
        }
        if (answer.isKnown() && digest.knows(at)) {
            if (answer.digest() == digest.at(at)) {
                current.low = at;
            } else {
                current.high = at;
                current.theirs = answer.digest();
            }
        }
        next(current);
    }

    /**
     * Asks the partner once more, with a new request id, whether its state still differs. A partner that was rebuilt
     * during the search has responded first from its old state and then from its new state, which makes the result
     * meaningless. The request is for the newest index that both nodes had, because the digests used in the search may
     * have been evicted.
     */
    private void confirm(Inquiry current) {
        current.isConfirming = true;
        current.call = ++calls;
        ask(current.partner, current.call, Math.max(current.newest, current.high));
    }

    private void confirmed(Inquiry current, Answer answer) {
        if (answer.isKnown() && digest.knows(answer.index()) && answer.digest() != digest.at(answer.index())) {
            if (current.high - current.low == 1 && digest.isOtherForm(current.high, current.theirs)) {
                otherForm(current);
            } else {
                end(current);
            }
        } else {
            inquiry = null;
        }
    }

    /**
     * Handles digests that differ only because one state machine uses a command table and the other does not, although
     * their replies are equal. To keep the digests comparable, the smaller group of members adopts the larger group's
     * way of hashing results. If the groups are equally large, the group without the lowest store id adapts.
     */
    private void otherForm(Inquiry current) {
        inquiry = null;
        int ours = sizeOfGroup(current, self);
        int theirs = sizeOfGroup(current, current.partner);
        if (ours < theirs
                || (ours == theirs && lowestOfGroup(current, current.partner) < lowestOfGroup(current, self))) {
            digest.recountFrom(current.high);
        }
    }

    private static int sizeOfGroup(Inquiry current, long store) {
        return current.groups.values().stream()
                .filter(group -> group.contains(store))
                .mapToInt(TreeSet::size)
                .sum();
    }

    private static long lowestOfGroup(Inquiry current, long store) {
        return current.groups.values().stream()
                .filter(group -> group.contains(store))
                .mapToLong(TreeSet::first)
                .sum();
    }

    private void end(Inquiry current) {
        inquiry = null;
        Set<Long> others = current.others();
        Divergence finding = new Divergence(current.high, current.high - current.low == 1, alone(current), others);
        boolean news = false;
        for (long other : others) {
            news |= !finding.equals(named.put(other, finding));
        }
        if (news) {
            found.accept(finding);
        }
    }

    /**
     * Returns the store id of the only member whose digest differs from the digest shared by more than half of the
     * voters; otherwise 0. The majority must have at least two members, because a single node proves nothing even if it
     * is the only voter.
     */
    private long alone(Inquiry current) {
        Configuration configuration = state.configuration();
        long voters = configuration.members().stream()
                .filter(member -> configuration.isVoter(member.storeId()))
                .count();
        for (TreeSet<Long> group : current.groups.values()) {
            if (group.size() > 1
                    && 2 * group.stream().filter(configuration::isVoter).count() > voters) {
                TreeSet<Long> minority = new TreeSet<>();
                current.groups.values().stream()
                        .filter(other -> !other.equals(group))
                        .forEach(minority::addAll);
                return minority.size() == 1 ? minority.first() : 0;
            }
        }
        return 0;
    }
}
