package dev.huck.engine.ratis;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.engine.EngineTraits;
import dev.huck.runtime.engine.Proposal;
import dev.huck.runtime.engine.ReplicationState;
import dev.huck.runtime.engine.Replicator;
import dev.huck.runtime.engine.RequestContext;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.env.BatchExecutor;
import dev.huck.runtime.env.BatchingQueue;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.env.NodeEnvironment;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements the {@code Replicator} interface with Ratis. Proposals and reads are batched on this class's own
 * event-loop thread.
 */
final class RatisReplicator implements Replicator, RatisStateMachineAdapter.LogListener {
    private static final Logger LOG = LoggerFactory.getLogger("dev.huck.raft");
    private static final int MAX_TASKS_PER_BATCH = 4096;
    private static final long CONFIGURATION_RETRY_NANOS = 50_000_000L;

    private final NodeEnvironment environment;
    private final Options options;
    private final EventThread thread;
    private final BatchingQueue<Runnable> inbox;
    private final Consumer<Throwable> failed;
    private final Consumer<String> elected;
    private @Nullable RatisComponents parts;
    private @Nullable RatisWriteProposer proposals;
    private @Nullable ReadIndexBatcher reads;

    /** A configuration without members, which gives the server this node's timeouts. */
    private final Configuration timeouts;

    private volatile @Nullable KnownLeader lastLeader;

    /** Whether this node leaves writes to the leader during the current batch. */
    private boolean isRedirecting;

    private record KnownLeader(RaftPeerId id, long store) {}

    /** The first command of a cluster that was restored from a backup; null if there is none, or the log has it. */
    private volatile @Nullable Command afterBackup;
    /** Whether this node has started from a restored backup. */
    private boolean isRestored;
    /** Whether the leader may have to write a new configuration entry. */
    private boolean configurationDirty;

    private boolean isRetryScheduled;
    /** The other members' answers in the latest round of {@link MemberVersionPoller}, until they are in the log. */
    private Map<Long, VersionReport> reports = Map.of();
    /** The term of the last committed entry. Used only by Ratis's apply thread. */
    private long lastTerm;

    /**
     * Creates a replicator that does nothing until {@link #wire} is called.
     *
     * @param failed receives the error that stops the node; may be called on any thread
     * @param elected receives the address of each new leader, on the event-loop thread
     */
    RatisReplicator(
            NodeEnvironment environment, Options options, Consumer<Throwable> failed, Consumer<String> elected) {
        this.elected = elected;
        this.environment = environment;
        this.options = options;
        this.failed = failed;
        this.timeouts = new Configuration(0, List.of(), Configuration.Settings.of(options));
        // A proposal may wait for Ratis's log, so a replica takes its thread from the pool for logs.
        this.thread = environment.newThread(environment.replica() == null ? "ratis" : "log");
        this.inbox = new BatchingQueue<>(thread, MAX_TASKS_PER_BATCH, this::runBatch);
    }

    /** Supplies the components that are created after this object. Called before Ratis starts. */
    void wire(RatisComponents all, @Nullable Command first) {
        long answer = options.electionTimeoutMax().toNanos();
        parts = all;
        afterBackup = first;
        isRestored = first != null;
        proposals = new RatisWriteProposer(environment, thread, inbox::post, all.ratis(), all.machine());
        reads = new ReadIndexBatcher(environment, thread, inbox::post, all.ratis(), all.machine(), answer);
    }

    /** Returns a component that is null until the node is wired together; throws if it is still null. */
    static <T> T requireWired(@Nullable T part) {
        return Objects.requireNonNull(part, "not started");
    }

    private void runBatch(List<Runnable> tasks) {
        tasks.forEach(Runnable::run);
        if (configurationDirty) {
            writeConfigurationIfChanged();
        }
        boolean isMember = requireWired(parts).agreed().isMember();
        RatisDivision ratis = requireWired(parts).ratis();
        isRedirecting = !options.forward() && ratis.leader() != null && !ratis.isLeader();
        requireWired(proposals).check();
        requireWired(parts).machine().process(stateOnEventLoop());
        // The founder of a restored group is alone until its configuration has followed the first command.
        if (isMember || !isRestored || requireWired(parts).ratis().memberCount() > 1) {
            requireWired(reads).send();
        }
        requireWired(parts).machine().endBatch();
    }

    /** Released builds dropped commands without raising the protocol, and their logs must replay to the same state. */
    EngineTraits traits(long self) {
        return new EngineTraits(self, new BatchExecutor(thread, inbox::post), false, true);
    }

    // ---- the server's requests

    @Override
    public ReplicationState state() {
        return state(false);
    }

    private ReplicationState stateOnEventLoop() {
        RatisComponents wired = requireWired(parts);
        return state(isRedirecting
                || (requireWired(proposals).isIdle()
                        && wired.agreed().isMember()
                        && wired.ratis().leader() != null));
    }

    private ReplicationState state(boolean acceptsProposals) {
        if (parts == null) {
            return ReplicationState.withoutIndexes(false, 0, 0, 0, timeouts, false);
        }
        RatisDivision ratis = parts.ratis();
        long leaderTerm = ratis.leaderTerm();
        return ReplicationState.withoutIndexes(
                ratis.isLeaderReady(),
                leaderTerm,
                leaderTerm == 0 ? ratis.term() : leaderTerm,
                storeOf(ratis.leader()),
                timeouts,
                acceptsProposals);
    }

    private long storeOf(@Nullable RaftPeerId leader) {
        if (leader == null) {
            return 0;
        }
        KnownLeader known = lastLeader;
        if (known == null || !known.id.equals(leader)) {
            known = new KnownLeader(leader, RatisMemberId.of(leader).store());
            lastLeader = known;
        }
        return known.store;
    }

    @Override
    public ReplicationState propose(Proposal proposal) {
        if (isRedirecting) {
            requireWired(parts).machine().onFailed(proposal.context(), RequestContext.Failure.NOT_LEADER);
        } else {
            requireWired(proposals).propose(proposal);
        }
        // Only a redirecting node takes a second proposal in one batch.
        return state(isRedirecting);
    }

    @Override
    public void readIndex(RequestContext context, boolean anywhere, long deadline) {
        if (isRedirecting && !anywhere) {
            requireWired(parts).machine().onFailed(context, RequestContext.Failure.NOT_LEADER);
        } else {
            requireWired(reads).add(context, deadline);
        }
    }

    @Override
    public String notLeaderError() {
        RaftPeerId leader = requireWired(parts).ratis().leader();
        return leader == null
                ? "CLUSTERDOWN no leader is known; nothing was done, try again"
                : "TRY " + RatisMemberId.of(leader).address();
    }

    // ---- reports from the state machine

    @Override
    public void applied(long index) {
        requireWired(parts).applier().applied(index);
    }

    @Override
    public void machineFailed(@Nullable Throwable cause, long index) {
        if (cause != null) {
            LOG.error("the machine failed at index {} and is rebuilt from its last snapshot", index, cause);
        }
    }

    @Override
    public void machineRestarted(long appliedIndex, long restoreIndex, boolean isRebuilt) {
        inbox.post(() -> {
            try {
                RaftLog log =
                        requireWired(parts).ratis().division().orElseThrow().getRaftLog();
                requireWired(parts).applier().redeliver(appliedIndex, log);
            } catch (IOException | RuntimeException e) {
                failed.accept(e);
            }
        });
    }

    @Override
    public void requestPersist() {
        requireWired(parts).snapshots().persist();
    }

    @Override
    public void snapshotSaved(LogPosition position) {
        requireWired(parts).snapshots().saved(position);
    }

    @Override
    public void snapshotAbandoned(String reason) {
        requireWired(parts).snapshots().abandoned(reason);
    }

    // ---- events of the log

    @Override
    public @Nullable RequestContext committed(LogEntry entry, @Nullable RatisProposalEnvelope proposed) {
        ClusterInvitationHandler founder = requireWired(parts).founder();
        if (founder != null) {
            founder.committed(entry);
        }
        // This comes first, because the end of a proposal lets the leader derive the next configuration.
        if (LogEntryCodec.type(entry.payload()) == LogEntryCodec.CONFIGURATION) {
            requireWired(parts).agreed().onCommitted(LogEntryCodec.configuration(entry.index(), entry.payload()));
            inbox.post(() -> {});
        } else if (afterBackup != null && LogEntryCodec.type(entry.payload()) == LogEntryCodec.COMMANDS) {
            afterBackup = null; // A crash came between that command and the configuration.
        }
        RequestContext context = requireWired(proposals).committed(entry.term(), proposed);
        if (entry.term() != lastTerm) {
            lastTerm = entry.term();
            requireWired(proposals).onTermStarted(lastTerm);
        }
        requireWired(parts).snapshots().onLogGrown(entry.payload().length);
        return context;
    }

    @Override
    public void onStarting(@Nullable Configuration logged) {
        requireWired(parts).agreed().requireSupportAtStart(logged);
    }

    @Override
    public void onLeaderChanged(RaftPeerId leader) {
        String address = RatisMemberId.of(leader).address();
        requireWired(parts).machine().onLeaderChanged(address);
        inbox.post(() -> elected.accept(address));
        inbox.post(() -> configurationDirty = true);
    }

    @Override
    public void onMembersChanged() {
        inbox.post(() -> configurationDirty = true);
    }

    /** Receives the followers' versions. Thread-safe. */
    void onVersionsReported(Map<Long, VersionReport> answers) {
        inbox.post(() -> {
            reports = answers;
            configurationDirty = true;
        });
    }

    /** On the leader, writes a configuration entry if the members or their versions differ from those in the log. */
    private void writeConfigurationIfChanged() {
        RatisDivision server = requireWired(parts).ratis();
        RatisAgreedConfiguration agreed = requireWired(parts).agreed();
        long term = server.leaderTerm();
        RaftConfiguration members = server.queryDivision(Division::getRaftConf).orElse(null);
        boolean isReady = server.isLeaderReady();
        Command first = afterBackup; // Read second, because a ready leader has seen its whole log.
        if (members == null || term == 0 || !isReady) {
            // This node may be a new leader that is not ready yet; then try again later.
            configurationDirty = server.isLeader();
        } else if (first != null && !agreed.isMember()) {
            // That command may derive tokens from the time.
            if (requireWired(parts).applier().time().isClockKnown()
                    && requireWired(proposals).write(LogEntryCodec.commands(0, 0, List.of(first)))) {
                afterBackup = null;
            }
        } else {
            Configuration known = agreed.configuration();
            boolean isChanging = !members.getPreviousPeers().isEmpty()
                    || server.memberCount() > server.members().size();
            Configuration next = agreed.nextConfiguration(members, reports, isChanging);
            configurationDirty = !next.equals(known)
                    && !requireWired(proposals).writeInTerm(LogEntryCodec.configuration(0, next), term);
        }
        if (!configurationDirty) {
            reports = Map.of();
        } else if (!isRetryScheduled) {
            isRetryScheduled = true;
            thread.schedule(CONFIGURATION_RETRY_NANOS, () -> inbox.post(() -> isRetryScheduled = false));
        }
    }

    @Override
    public void failed(Throwable cause) {
        failed.accept(cause);
    }

    @Override
    public void onEntriesSkipped(Configuration configuration) {
        requireWired(parts).agreed().onCommitted(configuration);
        requireWired(proposals).onEntriesSkipped();
    }

    @Override
    public String invited(ClusterInvitationHandler.Invitation invitation) {
        RatisComponents wired = requireWired(parts);
        ClusterInvitationHandler founder = wired.founder();
        return founder == null
                ? "ERR that node belongs to a cluster with groups, and keeps its data"
                : founder.invited(
                        invitation, wired.ratis().isLeaderReady(), wired.ratis().memberCount());
    }

    /** Proposes a no-op entry, unless another proposal is in flight. Thread-safe. */
    void writeEmptyEntry() {
        inbox.post(() -> requireWired(proposals).write(LogEntryCodec.noop(0)));
    }

    // ---- shutdown

    /** Whether no client's command is in progress. May be called on any thread, but is approximate there. */
    boolean isIdle() {
        return requireWired(proposals).isIdle() && requireWired(reads).isIdle();
    }

    void stop() {
        inbox.post(() -> {
            requireWired(parts).machine().stop();
            requireWired(proposals).stop();
            requireWired(reads).stop();
        });
    }
}
