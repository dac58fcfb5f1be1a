package dev.huck.simulator.search;

import dev.huck.raft.api.Durability;
import dev.huck.raft.core.consensus.RaftEffect;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Configuration.Settings;
import dev.huck.runtime.cluster.ConfigurationChange;
import dev.huck.runtime.cluster.ConsensusLimits;
import dev.huck.runtime.cluster.HardState;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.cluster.Member.SupportedVersions;
import dev.huck.runtime.cluster.Member.VotingStatus;
import dev.huck.runtime.cluster.SessionLimits;
import dev.huck.runtime.message.RaftMessage;
import dev.huck.simulator.core.ConsensusCoreDriver;
import dev.huck.simulator.core.DurableState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** All states of single nodes that the model checker has reached, and the steps between those states. */
final class NodeStateGraph {
    private static final long TIMEOUT = 1L << 40;
    /** A clock jump that is longer than an election timeout, so that every timer started earlier expires. */
    private static final long JUMP = TIMEOUT + 1;
    /** The heartbeat interval is 0, so that a heartbeat may be due at any time. */
    static final Settings SETTINGS = new Settings(Durability.HIGH, 0, TIMEOUT, TIMEOUT, 0, SessionLimits.DEFAULT);

    /** One entry per message, so that an entry may arrive without the next entry. */
    private static final ConsensusLimits LIMITS =
            new ConsensusLimits(1, 1 << 30, 64, 1 << 30, 1 << 30, 1 << 30, Long.MAX_VALUE, 0, 1 << 20);
    /** Election timeouts are not randomized; the search decides which node times out first. */
    private static final RandomGenerator ZERO_RANDOM = () -> 0;

    private final boolean asynchronous;
    private final ModelCheckStateTokenizer reader;
    private final List<ExploredNodeState> locals = new ArrayList<>();
    private final Map<ModelCheckStateTokens.StateFingerprint, ExploredNodeState> byIdentity = new HashMap<>();
    private final List<InFlightMessage> messages = new ArrayList<>();
    private final Map<ModelCheckStateTokens.StateFingerprint, InFlightMessage> messagesByIdentity = new HashMap<>();

    NodeStateGraph(ModelCheckBounds bounds) {
        this.asynchronous = bounds.asynchronous();
        this.reader = new ModelCheckStateTokenizer(JUMP, bounds.reads() + bounds.changes() > 0);
    }

    static long id(int node) {
        return ModelCheckStateTokenizer.STORE_ID_BASE + node + 1;
    }

    static String name(long id) {
        return "n" + (id - ModelCheckStateTokenizer.STORE_ID_BASE);
    }

    static Member member(int node, VotingStatus voting) {
        return new Member(id(node), name(id(node)), name(id(node)) + ":1", voting, SupportedVersions.CURRENT);
    }

    ExploredNodeState local(int number) {
        return locals.get(number);
    }

    InFlightMessage message(int number) {
        return messages.get(number);
    }

    int count() {
        return locals.size();
    }

    /** Returns the state of a node that starts. */
    ExploredNodeState.StepResult start(int node, DurableState durable) {
        try {
            ConsensusCoreDriver host = host(node, durable, effect -> {});
            completeWrites(host);
            return outcome(node, durable, null, null, host, new EffectChecker());
        } catch (RuntimeException | AssertionError e) {
            return new ExploredNodeState.StepResult(-1, new int[0], -1, 0, String.valueOf(e));
        }
    }

    /** Returns the result of a step. */
    ExploredNodeState.StepResult step(ExploredNodeState from, ModelCheckStep step) {
        long key = step.code();
        ExploredNodeState.StepResult known = from.cachedResult(key);
        if (known == null) {
            known = step.kind() == ModelCheckStep.StepType.RESTART ? start(from.node, from.durable) : take(from, step);
            from.cacheResult(key, known);
        }
        return known;
    }

    private ExploredNodeState.StepResult take(ExploredNodeState from, ModelCheckStep step) {
        EffectChecker watch = new EffectChecker();
        ConsensusCoreDriver host = replay(from, watch);
        watch.host = host;
        watch.begin();
        try {
            perform(host, step);
            completeWrites(host);
            watch.written();
            return outcome(from.node, from.start, from, step, host, watch);
        } catch (RuntimeException | AssertionError e) {
            return new ExploredNodeState.StepResult(-1, new int[0], -1, 0, String.valueOf(e));
        }
    }

    /** Repeats a step and collects its effects. */
    ExploredNodeState.StepResult repeatWithEffects(
            ExploredNodeState from, ModelCheckStep step, List<RaftEffect> effects) {
        ExploredNodeState.StepResult outcome = step(from, step);
        boolean[] telling = new boolean[1];
        if (step.kind() == ModelCheckStep.StepType.RESTART) {
            return outcome;
        }
        ConsensusCoreDriver host = replay(from, effect -> {
            if (telling[0]) {
                effects.add(effect);
            }
        });
        telling[0] = true;
        try {
            perform(host, step);
            completeWrites(host);
        } catch (RuntimeException | AssertionError e) {
            return outcome; // The cached result already describes the failure.
        }
        return outcome;
    }

    private static ConsensusCoreDriver host(int node, DurableState durable, Consumer<RaftEffect> observer) {
        return new ConsensusCoreDriver(
                id(node), durable, LIMITS, ZERO_RANDOM, ModelCheckStateTokenizer.EPOCH, observer);
    }

    /** Recreates the core in a state by repeating the steps that led to it. */
    ConsensusCoreDriver replay(ExploredNodeState state, Consumer<RaftEffect> observer) {
        ArrayDeque<ModelCheckStep> path = new ArrayDeque<>();
        for (ExploredNodeState at = state; at.step != null && at.before != null; at = at.before) {
            path.addFirst(at.step);
        }
        ConsensusCoreDriver host = host(state.node, state.start, observer);
        completeWrites(host);
        for (ModelCheckStep step : path) {
            perform(host, step);
            completeWrites(host);
        }
        host.sent();
        return host;
    }

    private void completeWrites(ConsensusCoreDriver host) {
        while (!asynchronous && !host.pendingWrites().isEmpty()) {
            host.write();
        }
    }

    private void perform(ConsensusCoreDriver host, ModelCheckStep step) {
        switch (step.kind()) {
            case DELIVER, REPEAT -> host.receive(message(step.argument()).message());
            case DELIVER_LATE -> {
                host.advance(JUMP);
                host.receive(message(step.argument()).message());
            }
            case TIMEOUT -> {
                host.advance(JUMP);
                host.tick();
            }
            case BEAT -> host.tick();
            case WRITTEN -> host.write();
            case STORED -> host.store();
            case PROPOSE -> host.propose(step.argument(), "c" + step.argument());
            case READ -> host.read(step.argument());
            case REMOVE ->
                host.change(
                        step.argument(), ConfigurationChange.of(new ConfigurationChange.Remove(id(step.argument()))));
            case ADD ->
                host.change(
                        step.argument(),
                        ConfigurationChange.of(
                                new ConfigurationChange.Add(member(step.argument(), VotingStatus.JOINING))));
            case TRANSFER -> host.transfer();
            case LOSE, RESTART -> throw new AssertionError("not a core's step: " + step);
        }
    }

    private ExploredNodeState.StepResult outcome(
            int node,
            DurableState start,
            @Nullable ExploredNodeState before,
            @Nullable ModelCheckStep step,
            ConsensusCoreDriver host,
            EffectChecker watch) {
        ModelCheckStateTokens tokens = reader.read(
                host.id(),
                host.raft().term(),
                host.now(),
                host.raft(),
                host.durable(),
                host.pendingWrites(),
                host.heldMessages(),
                host.pendingChunks());
        tokens.local(node);
        long[] row = tokens.finish();
        ModelCheckStateTokens.StateFingerprint identity = tokens.identity();
        ExploredNodeState next = byIdentity.get(identity);
        if (next == null) {
            next = new ExploredNodeState(locals.size(), node, start, before, step, host, row);
            byIdentity.put(identity, next);
            locals.add(next);
        }
        List<RaftMessage> left = host.sent();
        left.forEach(message -> watch.checkOutgoing(host, message));
        int[] sent = left.stream().mapToInt(this::number).sorted().toArray();
        return new ExploredNodeState.StepResult(
                next.number, sent, watch.answeredRead, watch.answeredAt, watch.violation);
    }

    private int number(RaftMessage message) {
        ModelCheckStateTokens tokens =
                reader.read(message.from(), message.term(), ModelCheckStateTokenizer.EPOCH, message);
        long[] row = tokens.finish();
        InFlightMessage known = messagesByIdentity.get(tokens.identity());
        if (known == null) {
            boolean asks = message instanceof RaftMessage.PreVote || message instanceof RaftMessage.RequestVote;
            int to = (int) (message.to() - ModelCheckStateTokenizer.STORE_ID_BASE - 1);
            known = new InFlightMessage(messages.size(), message, new HashedStateTokenRow(row), to, asks);
            messagesByIdentity.put(tokens.identity(), known);
            messages.add(known);
        }
        return known.number();
    }

    /** Observes a core's effects during a step, and checks its votes, reads and durable state. */
    private static final class EffectChecker implements Consumer<RaftEffect> {
        private @Nullable ConsensusCoreDriver host;
        private HardState hard = new HardState(0, 0);
        private @Nullable String violation;
        private int answeredRead = -1;
        private long answeredAt;

        void begin() {
            if (host != null) {
                hard = host.durable().hardState();
            }
        }

        @Override
        public void accept(RaftEffect effect) {
            if (host == null) {
                return; // The effect belongs to the replay of an earlier step.
            }
            if (effect instanceof RaftEffect.Send send) {
                checkOutgoing(host, send.message());
            } else if (effect instanceof RaftEffect.ReadReady ready) {
                answeredRead = (int) ready.batch();
                answeredAt = ready.index();
            } else if (effect instanceof RaftEffect.Persist) {
                written();
            }
        }

        /** Checks the term and vote on disk: terms never decrease, and the vote of a term never changes. */
        void written() {
            if (host == null) {
                return;
            }
            HardState now = host.durable().hardState();
            if (now.term() < hard.term()
                    || (now.term() == hard.term() && hard.vote() != 0 && now.vote() != hard.vote())) {
                violation = "one vote a term: " + name(host.id()) + " replaces " + hard + " by " + now;
            }
            hard = now;
        }

        /** Checks that a vote is sent only once it is on disk (Raft §5.2). */
        void checkOutgoing(ConsensusCoreDriver from, RaftMessage message) {
            long candidate = 0;
            if (message instanceof RaftMessage.VoteReply reply && reply.granted()) {
                candidate = reply.to();
            } else if (message instanceof RaftMessage.RequestVote ask) {
                candidate = ask.from();
            }
            HardState disk = from.durable().hardState();
            if (candidate != 0
                    && (disk.term() < message.term() || (disk.term() == message.term() && disk.vote() != candidate))) {
                violation =
                        "a vote is durable before it leaves: " + name(from.id()) + " votes in term " + message.term()
                                + " for " + name(candidate) + ", and its disk says term " + disk.term() + ", vote "
                                + (disk.vote() == 0 ? "nobody" : name(disk.vote()));
            }
        }
    }

    /** Returns the nodes' initial disks: empty logs in term 0, or a cluster whose last node lags far behind. */
    List<DurableState> initialDisks(ModelCheckBounds bounds) {
        List<Member> members = new ArrayList<>();
        for (int node = 0; node < bounds.voters(); node++) {
            members.add(member(node, VotingStatus.VOTER));
        }
        Configuration configuration = new Configuration(0, members, SETTINGS);
        List<DurableState> disks = new ArrayList<>();
        for (int node = 0; node < bounds.nodes(); node++) {
            DurableState disk = DurableState.empty(
                    node < bounds.voters() ? configuration : new Configuration(0, List.of(), SETTINGS));
            disks.add(
                    bounds.lagging() && node < bounds.nodes() - 1
                            ? LaggingClusterSetup.ahead(disk, configuration)
                            : disk);
        }
        return disks;
    }
}
