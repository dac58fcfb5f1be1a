package dev.huck.runtime.comparison;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.engine.EngineTraits;
import dev.huck.runtime.engine.Replicator;
import dev.huck.runtime.entry.CommandPosition;
import dev.huck.runtime.entry.EntryCommandReader;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.env.BatchExecutor;
import dev.huck.runtime.logging.EngineLogger;
import dev.huck.runtime.machine.ApplyStep;
import dev.huck.runtime.machine.ApplyStepPolicies;
import dev.huck.runtime.machine.ApplyStepPolicies.Policy;
import dev.huck.runtime.machine.FailedStepCommand;
import dev.huck.runtime.machine.FailedStepCommand.Kind;
import dev.huck.runtime.machine.ReplicatedState;
import dev.huck.runtime.machine.StateMachineFault;
import dev.huck.runtime.request.InternalClient;
import dev.huck.runtime.request.InternalClients;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Decides in the log whether a step that has thrown an {@link Error} or an I/O exception is run or dropped, because the step may fail on
 * one node and not on another. The failed node stops applying, reports the failure in the log, and reads on until it
 * finds the first decision. Then it rebuilds its state machine, unless that has undone a write which is dropped or tried again.
 *
 * <ul>
 *   <li>A member that has completed the step answers a report with {@code RUN}.
 *   <li>If the step has failed on all members at its first execution, they write {@code DROP}.
 *   <li>If members stay silent, a failed node tries the step on a large stack. It writes {@code RUN} if that works, and
 *       otherwise {@code DROP}, provided that the step has failed on a quorum at its first execution.
 * </ul>
 *
 * <p>State machine thread only.
 */
public final class FailedStepResolver {
    private static final Logger LOG = EngineLogger.of(FailedStepResolver.class);

    /** The first version of the peer protocol in which members drop steps. */
    private static final int MIN_PROTOCOL = 4;

    private static final long RESEND_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long FIRST_TRIAL_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long NEXT_TRIAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final long self;
    private final boolean dropsAtAnyProtocol;
    private final ReplicatedState state;
    private final ApplyStepPolicies policies;
    private final StateMachineRebuilder rebuilder;
    private final Replicator replicator;
    private final InternalClients clients;
    private final BatchExecutor inbox;

    /** The steps that this node has completed and another member has reported, until the log has a decision. */
    private final Set<ApplyStep> owedDecisions = new HashSet<>();
    /** This node may have completed every step before this one, in this process or in an earlier one. */
    private ApplyStep firstUncompleted = new ApplyStep(0, 0);

    /** Whether the end of the log at startup is known. An engine may pass on entries earlier. */
    private boolean isStarted;

    private @Nullable PendingDecision pending;

    /** Whether the suspended state machine continues when it gets the interrupted entry again. */
    private boolean isResumeDue;

    /** What this node knows about the step whose decision it awaits. */
    private static final class PendingDecision {
        final ApplyStep step;
        /** The failure; null if this node has completed the step after all. */
        final @Nullable Throwable failure;
        /** The members on which the step has failed at its first execution. */
        final Set<Long> votes = new HashSet<>();

        boolean isAfterTrial;
        boolean isReported;
        long lastReadIndex;

        PendingDecision(ApplyStep step, @Nullable Throwable failure) {
            this.step = step;
            this.failure = failure;
        }
    }

    public FailedStepResolver(
            EngineTraits engine,
            ReplicatedState state,
            ApplyStepPolicies policies,
            StateMachineRebuilder rebuilder,
            Replicator replicator,
            InternalClients clients,
            BatchExecutor inbox) {
        this.self = engine.self();
        this.dropsAtAnyProtocol = engine.dropsCommandsAtAnyProtocol();
        this.state = state;
        this.policies = policies;
        this.rebuilder = rebuilder;
        this.replicator = replicator;
        this.clients = clients;
        this.inbox = inbox;
    }

    /** Records the last index in the log at startup. An earlier process may have applied the entries up to it. */
    public void start(long logged) {
        mayHaveApplied(logged);
        isStarted = true;
    }

    /** Records that this node may have applied the entries up to an index. */
    public void mayHaveApplied(long index) {
        if (index >= firstUncompleted.index()) {
            firstUncompleted = new ApplyStep(index + 1, 0);
        }
    }

    /** Whether this node reads entries without applying them, until it finds a decision. */
    public boolean isAwaitingDecision() {
        return pending != null || isResumeDue;
    }

    /** Returns the state machine to service if it waits for this entry. The caller must then finish the entry. */
    public boolean resumeAt(LogEntry entry) {
        if (!isResumeDue || !state.isSuspended() || entry.index() != state.index() + 1) {
            return false;
        }
        isResumeDue = false;
        state.resume();
        return true;
    }

    /** Stops waiting, because the state machine was restored from a snapshot. */
    public void onStateReplaced() {
        pending = null;
        isResumeDue = false;
    }

    /**
     * Handles a fault while an entry was applied, and takes the state machine out of service.
     *
     * @param canResume whether the entry can continue with the failed step
     * @return true if the log decides the outcome; false if the node only rebuilds its state and tries again
     */
    public boolean onFault(StateMachineFault fault, LogEntry entry, boolean canResume) {
        ApplyStep step = policies.current();
        Throwable thrown = fault.thrown();
        if (step.compareTo(firstUncompleted) > 0) {
            firstUncompleted = step;
        }
        Policy policy = policies.of(step);
        boolean isError = FailureCauses.mayBeCommand(thrown, state.hasOwnStore());
        if (policy == Policy.TRIAL && (isError || fault.isCompletedTrial())) {
            PendingDecision tried = new PendingDecision(step, isError ? thrown : null);
            tried.isAfterTrial = true;
            if (isError) {
                LOG.error(
                        "a command of entry {} also fails on a large stack: {}. It is dropped once a majority has"
                                + " reported that it failed at its first execution. If this message repeats on all"
                                + " nodes, see 'A command that throws an Error' in the manual's page on recovery",
                        step.index(),
                        thrown.toString());
            }
            awaitDecision(tried, entry, canResume);
            return true;
        }
        if (policy == Policy.NORMAL && isError) {
            if (state.configuration().protocol() >= MIN_PROTOCOL || dropsAtAnyProtocol) {
                LOG.error("a command of entry {} has failed; the members decide its outcome", step.index(), thrown);
                awaitDecision(new PendingDecision(step, thrown), entry, canResume);
                return true;
            }
            if (thrown instanceof StackOverflowError) {
                policies.set(step, Policy.RETRY, step.index());
            }
        }
        if (thrown instanceof OutOfMemoryError) {
            LOG.error(
                    "a command of entry {} has filled the heap. If that repeats on all nodes, start them with a larger heap (-Xmx)."
                            + " If the command would fill any heap, see 'Drop a command that does not end' in the manual",
                    step.index());
        }
        rebuilder.failed(thrown, entry.index());
        return false;
    }

    /**
     * Handles a command in an entry that is being applied, so this node has got past the command's step.
     *
     * @return false if the state machine was taken out of service, so that the rest of the entry must not be applied
     */
    public boolean onApplied(FailedStepCommand command, LogEntry entry, int ordinal) {
        ApplyStep step = command.step();
        Policy policy = policies.of(step);
        if (policy == Policy.DROP) {
            return true;
        }
        if (command.dropsAt(new CommandPosition(entry.index(), ordinal))) {
            mayHaveApplied(entry.index());
            drop(step, entry.index());
            return false;
        }
        if (command.kind() == Kind.RUN) {
            owedDecisions.remove(step);
        } else if (command.kind() == Kind.FAILED && command.argument() == self && policy != Policy.RUN) {
            // This node has voted before a restart. The step may yet be dropped, so no client may see its effects.
            mayHaveApplied(entry.index());
            awaitDecision(new PendingDecision(step, null), entry, false);
            return false;
        } else if (command.kind() != Kind.DROP && policy != Policy.RUN && owedDecisions.add(step)) {
            inbox.schedule(0, () -> sendOwedDecision(step));
        }
        return true;
    }

    private void sendOwedDecision(ApplyStep step) {
        if (state.configuration().member(self) == null || state.index() < step.index()) {
            owedDecisions.remove(step); // A state machine that is being rebuilt will apply the report again.
        } else if (owedDecisions.contains(step)) {
            send(Kind.RUN, step, self);
            inbox.schedule(RESEND_NANOS, () -> sendOwedDecision(step));
        }
    }

    private void awaitDecision(PendingDecision awaited, LogEntry entry, boolean canResume) {
        String error = "MACHINE a command has failed at index " + awaited.step.index()
                + ", and the members are deciding its outcome; nothing was done, try again";
        if (canResume) {
            state.suspend(error);
        } else {
            state.takeOutOfService(error);
        }
        pending = awaited;
        // Whatever causes the next rebuild, this node must not get past the step without a decision.
        policies.set(awaited.step, Policy.TRIAL, awaited.step.index());
        awaited.lastReadIndex = entry.index() - 1;
        inbox.schedule(0, () -> sendUntilDecided(awaited));
        Throwable failure = awaited.failure;
        if (failure != null) {
            inbox.schedule(awaited.isAfterTrial ? NEXT_TRIAL_NANOS : FIRST_TRIAL_NANOS, () -> {
                if (pending == awaited) {
                    pending = null;
                    if (state.isSuspended()) {
                        requestResume();
                    } else {
                        rebuilder.failed(failure, awaited.step.index());
                    }
                }
            });
        }
        read(entry);
    }

    /** Looks for reports and decisions in a committed entry that is not applied. */
    public void read(LogEntry entry) {
        PendingDecision awaited = pending;
        if (awaited == null || entry.index() != awaited.lastReadIndex + 1) {
            return;
        }
        awaited.lastReadIndex = entry.index();
        int votesBefore = awaited.votes.size();
        if (LogEntryCodec.type(entry.payload()) == LogEntryCodec.COMMANDS) {
            EntryCommandReader calls = LogEntryCodec.reader(entry.payload());
            for (int ordinal = 0; pending != null && calls.next(); ordinal++) {
                FailedStepCommand command = FailedStepCommand.decode(calls.command());
                if (command != null) {
                    onRead(awaited, command, new CommandPosition(entry.index(), ordinal));
                }
            }
        }
        if (pending != null) {
            replicator.applied(entry.index()); // The replicator sends only a limited number of unapplied entries.
            if (awaited.votes.size() > votesBefore && mayDrop(awaited)) {
                inbox.schedule(0, () -> sendNext(awaited));
            }
        }
    }

    private void onRead(PendingDecision awaited, FailedStepCommand command, CommandPosition position) {
        ApplyStep step = command.step();
        if (command.dropsAt(position)) {
            if (step.compareTo(awaited.step) > 0 && step.index() > state.index() + 1) {
                policies.set(step, Policy.DROP, position.index());
            } else if (policies.of(step) != Policy.DROP) {
                drop(step, position.index());
            }
        } else if (step.equals(awaited.step) && command.kind() == Kind.RUN) {
            pending = null;
            policies.set(step, Policy.RUN, position.index());
            if (awaited.failure == null) {
                rebuilder.rebuildBefore(Long.MAX_VALUE);
            } else {
                rebuilder.failed(awaited.failure, step.index());
            }
        } else if (step.equals(awaited.step) && command.kind() != Kind.DROP) {
            awaited.isReported |= command.argument() == self;
            if (command.kind() == Kind.FAILED) {
                awaited.votes.add(command.argument());
            }
        }
    }

    private void drop(ApplyStep step, long decidedAt) {
        boolean canResume = pending != null && pending.step.equals(step) && state.isSuspended();
        LOG.warn(
                "the members have dropped a failed command of entry {}{}",
                step.index(),
                canResume ? "" : "; rebuilding the state without it");
        pending = null;
        owedDecisions.remove(step);
        policies.set(step, Policy.DROP, decidedAt);
        if (canResume) {
            requestResume();
        } else {
            rebuilder.rebuildBefore(step.index());
        }
    }

    private void requestResume() {
        isResumeDue = true;
        rebuilder.requestInterruptedEntry();
    }

    private void sendUntilDecided(PendingDecision awaited) {
        if (pending == awaited) {
            sendNext(awaited);
            inbox.schedule(RESEND_NANOS, () -> sendUntilDecided(awaited));
        }
    }

    private void sendNext(PendingDecision awaited) {
        if (pending != awaited || !isStarted) {
            return;
        }
        if (awaited.failure == null) {
            send(Kind.RUN, awaited.step, self);
        } else if (mayDrop(awaited)) {
            send(Kind.DROP, awaited.step, awaited.lastReadIndex);
        } else if (!awaited.isReported) {
            boolean isFirstExecution = awaited.step.equals(firstUncompleted)
                    && awaited.step.index() > replicator.state().lastPossiblyLostIndex();
            send(isFirstExecution ? Kind.FAILED : Kind.REPLAY_FAILED, awaited.step, self);
        }
    }

    private boolean mayDrop(PendingDecision awaited) {
        Configuration configuration = state.configuration();
        return awaited.failure != null
                && (configuration.members().stream().allMatch(member -> awaited.votes.contains(member.storeId()))
                        || (awaited.isAfterTrial
                                && !FailureCauses.dependsOnNode(awaited.failure)
                                && configuration.isQuorum(awaited.votes::contains)));
    }

    private void send(Kind kind, ApplyStep step, long argument) {
        InternalClient client = clients.openForwarding();
        var unused = client.write(new FailedStepCommand(kind, step, argument).encode())
                .thenRun(client::close);
    }
}
