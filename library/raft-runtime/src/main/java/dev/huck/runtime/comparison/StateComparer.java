package dev.huck.runtime.comparison;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Result;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.coverage.CoverageMark;
import dev.huck.runtime.engine.ClusterAdmin;
import dev.huck.runtime.engine.StateDivergence;
import dev.huck.runtime.env.BatchExecutor;
import dev.huck.runtime.machine.InternalLogCommands;
import dev.huck.runtime.machine.ReplicatedState;
import dev.huck.runtime.machine.StateChoice;
import dev.huck.runtime.message.DigestMessage.ChecksumReply;
import dev.huck.runtime.message.DigestMessage.ChecksumRequest;
import dev.huck.runtime.process.ProcessResources;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Has the replicas compare their states, by writing a command to the log at which each computes a checksum. The leader does so
 * regularly, and any replica for an operator, and after it has started, because its program may have changed. State machine
 * thread only, unless stated otherwise.
 */
public final class StateComparer {
    /** Is part of each error of {@link #compare} that reports a difference. */
    public static final String DIFFERS = " differs from that on ";

    private static final long FIRST_CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The group's log, as far as the comparer needs it. The stages may complete on any thread. */
    public interface Log {
        boolean isLeader();

        /** Completes when this replica has applied all acknowledged writes. */
        CompletionStage<Void> catchUp();

        /** Writes an internal command, from a follower too. */
        CompletionStage<Result> write(Command command);
    }

    private final ProcessResources host;
    private final StateDigestChannel channel;
    private final BatchExecutor inbox;
    private final ReplicatedState state;
    private final ChecksumComputer computer;
    private final StateMachineRebuilder rebuilder;
    private final DivergenceStatus status;
    private final Log log;
    private final ChecksumExchange exchange;
    private final ComparisonScheduler scheduler;

    /** The operators that wait for the next request, so that their comparison includes all writes before their command. */
    private final List<CompletableFuture<Void>> queued = new ArrayList<>();

    /** This replica's request, until a comparison at or after its entry is complete. */
    private @Nullable Request request;

    private @Nullable StateComparison lastComplete;
    private @Nullable StateDivergence lastReported;
    private Consumer<StateComparison> onCompared = comparison -> {};
    private boolean hasBeenMember;
    private boolean isStopped;

    /** The number of the only timer that counts. */
    private long timer;

    private static final class Request {
        final List<CompletableFuture<Void>> operators;

        /** The index of the request's entry, once that is known. */
        long index = Long.MAX_VALUE;

        Request(List<CompletableFuture<Void>> operators) {
            this.operators = operators;
        }
    }

    public StateComparer(
            ProcessResources host,
            StateDigestChannel channel,
            BatchExecutor inbox,
            ReplicatedState state,
            ChecksumComputer computer,
            StateMachineRebuilder rebuilder,
            Log log) {
        this.host = host;
        this.channel = channel;
        this.inbox = inbox;
        this.state = state;
        this.computer = computer;
        this.rebuilder = rebuilder;
        this.status = rebuilder.status();
        this.log = log;
        this.exchange = new ChecksumExchange(channel, inbox, state, computer, this::now, this::onComplete);
        this.scheduler = new ComparisonScheduler(host.options().compareInterval(), host.checksumCost(), now());
    }

    private long now() {
        return host.environment().nanoTime();
    }

    /** @param logged the last index in this node's log; a founder's log has only its first configuration */
    public void start(long logged) {
        status.onConfiguration(state.configuration());
        if (logged > 1) {
            scheduler.requireVerification(now());
        }
        if (channel.isSupported()) {
            scheduleCheck(FIRST_CHECK_NANOS);
        }
    }

    /** Sets the listener that gets each complete comparison. Call before starting. */
    void onCompared(Consumer<StateComparison> listener) {
        onCompared = listener;
    }

    boolean canCompare() {
        return computer.isOffered();
    }

    public void stop() {
        isStopped = true;
        exchange.cancel();
        failAll("CLUSTERDOWN this node is stopping; ask another node");
    }

    // ---- what the replica applies

    public void onConfiguration() {
        status.onConfiguration(state.configuration());
        checkSoon();
    }

    /**
     * Called after each entry with commands.
     *
     * @param compare the entry's command to compare the states; null if it has none
     */
    public void onCommandsApplied(@Nullable Command compare) {
        if (!hasBeenMember) {
            hasBeenMember = state.configuration().member(channel.self()) != null;
            if (!hasBeenMember) {
                scheduler.requireVerification(
                        now()); // The others have run these commands, perhaps with another program.
            }
        }
        if (compare == null || isStopped || !hasPeers() || !state.isComparable()) {
            return;
        }
        if (InternalLogCommands.isRegular(compare) && scheduler.isTooSoon(now())) {
            CoverageMark.COMPARISON_SKIPPED_IN_CATCH_UP.reach();
            scheduler.onInconclusive(now());
        } else {
            exchange.begin();
            scheduler.onBegun(state.index(), now());
        }
    }

    /** Releases the captured state before a snapshot is loaded, as the heap may not hold both. */
    public void beforeRestore() {
        exchange.cancel();
    }

    public void onStateReplaced() {
        exchange.cancel();
        lastComplete = null;
        lastReported = null;
        status.onConfiguration(state.configuration());
        scheduler.requireVerification(now());
        checkSoon();
    }

    public void onRequest(ChecksumRequest question, String sender) {
        exchange.onRequest(question, sender);
    }

    public void onReply(ChecksumReply reply) {
        exchange.onReply(reply);
    }

    // ---- requests

    /** Compares the states now. The stage fails with a {@link HuckException} unless all members have equal states. Thread-safe. */
    public CompletionStage<Void> compare() {
        CompletableFuture<Void> agreement = new CompletableFuture<>();
        inbox.execute(() -> {
            queued.add(agreement);
            check();
        });
        return agreement;
    }

    /** Logs an operator's choice of a member's state. The stage completes with the error reply, if there is one. */
    public CompletionStage<Optional<String>> choose(String idOrAddress) {
        Configuration configuration = state.configuration();
        Member member = configuration.members().stream()
                .filter(each ->
                        each.nodeId().equals(idOrAddress) || each.address().equals(idOrAddress))
                .findFirst()
                .orElse(null);
        String unknown = "ERR " + ClusterAdmin.UNKNOWN_PEER;
        if (!channel.isSupported()) {
            return CompletableFuture.completedFuture(Optional.ofNullable(obstacle()));
        } else if (member == null) {
            return CompletableFuture.completedFuture(Optional.of(unknown));
        } else if (!state.canChoose()) {
            return CompletableFuture.completedFuture(Optional.of(
                    "ERR a state can't be chosen until the upgrade of Huck is complete (see RAFT VERSION)"));
        }
        return log.write(StateChoice.byOperator(member.storeId()))
                .thenApply(result -> result instanceof Result.Error error
                        ? Optional.of(error.message())
                        : result.asLong() == 1 ? Optional.empty() : Optional.of(unknown));
    }

    private void checkSoon() {
        if (timer > 0) {
            scheduleCheck(FIRST_CHECK_NANOS);
        }
    }

    private void scheduleCheck(long delayNanos) {
        long number = ++timer;
        inbox.schedule(delayNanos, () -> {
            if (number == timer && !isStopped) {
                check();
                if (!computer.isKnownToBeUnsupported()) {
                    scheduleCheck(scheduler.nextCheckNanos(hasPeers()));
                }
            }
        });
    }

    private void check() {
        String error = isStopped ? "CLUSTERDOWN this node is stopping; ask another node" : state.outOfServiceError();
        if (error != null) {
            failAll(error);
            return;
        }
        if (request != null && request.index <= state.index() && exchange.pendingIndex() < request.index) {
            endRequest(request);
        }
        // A further entry would cancel the comparison in progress on all members.
        if (request != null || exchange.pendingIndex() != 0) {
            return;
        }
        if (!queued.isEmpty()) {
            request(InternalLogCommands.COMPARE);
        } else if (hasPeers()) {
            if (scheduler.isVerificationDue(now())) {
                request(InternalLogCommands.COMPARE);
            } else if (log.isLeader() && scheduler.isRegularComparisonDue(state.index(), now())) {
                request(InternalLogCommands.COMPARE_REGULARLY);
            }
        }
    }

    private boolean hasPeers() {
        Configuration configuration = state.configuration();
        return configuration.members().size() > 1 && configuration.member(channel.self()) != null;
    }

    /** Returns why the states can't be compared; null if they can. */
    private @Nullable String obstacle() {
        if (!channel.isSupported()) {
            return "ERR the engine " + host.options().engine() + " can't compare the states of replicas";
        } else if (!state.isComparable()) {
            return state.refusal();
        } else if (!computer.isOffered()) {
            return "ERR the state machine does not offer its state for a comparison: implement Machine.comparableState";
        }
        return null;
    }

    /** Catches up first, because the applied configuration may be old. */
    private void request(Command command) {
        Request begun = new Request(List.copyOf(queued));
        queued.clear();
        request = begun;
        scheduler.onRequest(now());
        if (isPossible(begun)) {
            whenDone(begun, log.catchUp(), caughtUp -> write(begun, command));
        }
    }

    private boolean isPossible(Request begun) {
        String obstacle = obstacle();
        if (obstacle != null) {
            fail(begun, obstacle);
        }
        return obstacle == null;
    }

    private void write(Request begun, Command command) {
        if (!isPossible(begun)) {
            return;
        }
        if (!hasPeers()) {
            request = null;
            begun.operators.forEach(operator -> operator.complete(null));
            check();
            return;
        }
        whenDone(begun, log.write(command), result -> {
            if (result instanceof Result.Error error) {
                fail(begun, "ERR the states were not compared: " + error.message());
            } else {
                begun.index = result.asLong();
                check();
            }
        });
    }

    private <T> void whenDone(Request of, CompletionStage<T> stage, Consumer<T> next) {
        var unused = stage.whenComplete((value, failure) -> inbox.execute(() -> {
            if (request == of && failure == null) {
                next.accept(value);
            } else if (request == of) {
                Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
                fail(of, cause instanceof HuckException ? String.valueOf(cause.getMessage()) : "ERR " + cause);
            }
        }));
    }

    private void fail(Request failed, String error) {
        request = null;
        failed.operators.forEach(operator -> operator.completeExceptionally(new HuckException.Rejected(error)));
        if (!queued.isEmpty()) {
            inbox.execute(this::check);
        }
    }

    private void failAll(String error) {
        queued.forEach(operator -> operator.completeExceptionally(new HuckException.Rejected(error)));
        queued.clear();
        if (request != null) {
            fail(request, error);
        }
    }

    // ---- outcomes

    private void onComplete(StateComparison comparison) {
        if (state.outOfServiceError() == null) {
            lastComplete = comparison;
            judge(comparison);
        }
        check();
    }

    private void judge(StateComparison comparison) {
        Set<Long> equal = comparison.equalMembers();
        StateDivergence divergence = comparison.divergence();
        status.onEqualStates(equal);
        if (!comparison.isConclusive()) {
            scheduler.onInconclusive(now());
        }
        if (divergence == null && equal.size() > 1) {
            host.metrics().add("states_matched", 1);
            rebuilder.onEqualStates(comparison.index());
        } else if (divergence != null && !divergence.equals(lastReported)) {
            CoverageMark.CHECKSUMS_DIFFER.reach();
            lastReported = divergence;
            rebuilder.onDivergence(divergence);
        }
        onCompared.accept(comparison);
    }

    private void endRequest(Request ended) {
        StateComparison comparison = lastComplete;
        if (comparison == null || comparison.index() < ended.index) {
            fail(ended, "ERR this node has missed the comparison, because it has loaded a snapshot; try again");
            return;
        }
        StateDivergence divergence = comparison.anyDivergence();
        if (comparison.isConclusive()) {
            scheduler.onVerified();
        } else if (comparison.divergence() == null) {
            scheduler.onComparedWithNobody();
        }
        if (divergence != null) {
            String who = divergence.outlier() != 0
                    ? status.nodes(List.of(divergence.outlier())) + DIFFERS + "the other nodes"
                    : status.nodes(divergence.others()) + DIFFERS + status.nodes(List.of(channel.self()));
            fail(ended, "ERR the state on " + who + " (" + divergence.location() + "): see RAFT HEALTH");
        } else if (comparison.missingMembers().contains(channel.self())) {
            fail(
                    ended,
                    "ERR the comparison is incomplete, because " + status.nodes(List.of(channel.self()))
                            + " has computed no checksum: if its state can't be saved, its log says why; otherwise try again");
        } else if (!comparison.missingMembers().isEmpty()) {
            fail(
                    ended,
                    "ERR the comparison is incomplete, because it lacks " + status.nodes(comparison.missingMembers())
                            + ": see RAFT HEALTH and the log there, and try again");
        } else {
            request = null;
            ended.operators.forEach(operator -> operator.complete(null));
        }
    }
}
