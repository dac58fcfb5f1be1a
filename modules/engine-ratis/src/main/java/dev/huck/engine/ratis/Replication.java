package dev.huck.engine.ratis;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.cluster.Configuration;
import dev.huck.raft.core.contract.Replicator;
import dev.huck.raft.core.contract.Request;
import dev.huck.raft.core.entry.Entries;
import dev.huck.raft.core.env.Environment;
import dev.huck.raft.core.env.Mailbox;
import dev.huck.raft.core.env.Stage;
import java.io.IOException;
import java.util.List;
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
final class Replication implements Replicator, Applier.Events {
    private static final Logger LOG = LoggerFactory.getLogger("dev.huck.raft");
    private static final int TASKS_A_TURN = 4096;
    private static final long SETTLE_NANOS = 50_000_000L;

    private final Environment environment;
    private final Options options;
    private final Stage stage;
    private final Mailbox<Runnable> inbox;
    private final Consumer<Throwable> failed;
    private final Consumer<String> elected;
    private @Nullable Parts parts;
    private @Nullable Proposals proposals;
    private @Nullable ReadRounds reads;
    /** The first command of a cluster that was restored from a backup; null if there is none. */
    private @Nullable Command afterBackup;
    /** Whether the leader may have to write a new configuration entry. */
    private boolean unsettled;
    /** The term of the last committed entry. Used only by Ratis's apply thread. */
    private long lastTerm;

    /**
     * Creates a replicator that does nothing until {@link #serve} is called.
     *
     * @param failed receives the error that stops the node; may be called on any thread
     * @param elected receives the address of each new leader, on the event-loop thread
     */
    Replication(Environment environment, Options options, Consumer<Throwable> failed, Consumer<String> elected) {
        this.elected = elected;
        this.environment = environment;
        this.options = options;
        this.failed = failed;
        this.stage = environment.stage("ratis");
        this.inbox = new Mailbox<>(stage, TASKS_A_TURN, this::turn);
    }

    /** Supplies the components that are created after this object. Called before Ratis starts. */
    void serve(Parts all, @Nullable Command first) {
        long request = options.requestTimeout().toNanos();
        long answer = options.electionTimeoutMax().toNanos();
        parts = all;
        afterBackup = first;
        proposals = new Proposals(environment, stage, inbox::post, all.ratis(), all.machine(), request);
        reads = new ReadRounds(environment, stage, inbox::post, all.ratis(), all.machine(), request, answer);
    }

    /** Returns a component that is null until the node is wired together; throws if it is still null. */
    static <T> T set(@Nullable T part) {
        return Objects.requireNonNull(part, "not started");
    }

    private void turn(List<Runnable> tasks) {
        tasks.forEach(Runnable::run);
        if (unsettled) {
            settle();
        }
        set(proposals).send(set(parts).agreed().isMember());
        set(reads).send();
    }

    // ---- clients' requests

    @Override
    public void submit(List<? extends Request> requests) {
        inbox.post(() -> {
            String leader = elsewhere();
            for (Request request : requests) {
                if (leader != null && (request.isWrite() || !options.followerReads())) {
                    set(parts).machine().fail(List.of(request), "TRY " + leader);
                } else if (request.isWrite()) {
                    set(proposals).add(request);
                } else {
                    set(reads).add(request);
                }
            }
        });
    }

    /** Returns the leader's address if this node redirects clients there; otherwise null. */
    private @Nullable String elsewhere() {
        RatisServer server = set(parts).ratis();
        RaftPeerId leader = options.forward() ? null : server.leader();
        return leader == null || server.isLeader()
                ? null
                : MemberName.of(leader).address();
    }

    @Override
    public void refresh() {
        inbox.post(set(reads)::refresh);
    }

    @Override
    public boolean leads() {
        return parts != null && parts.ratis().leads();
    }

    @Override
    public boolean isServed() {
        return parts != null && parts.ratis().leader() != null;
    }

    /** Always true, because this engine never admits a read under a leader lease. */
    @Override
    public boolean leaseValid(long term) {
        return true;
    }

    @Override
    public long leaderPatience() {
        return set(parts).ratis().leader() == null ? options.leaderPatience().toNanos() : 0;
    }

    @Override
    public long stalePatience() {
        return options.electionTimeoutMin().toNanos();
    }

    // ---- reports from the state machine

    @Override
    public void applied(long index) {
        set(parts).applier().applied(index);
    }

    @Override
    public void machineFailed(Throwable cause, long index) {
        LOG.error("the machine failed at index {} and is rebuilt from its last snapshot", index, cause);
    }

    @Override
    public void machineDistrusted() {}

    @Override
    public void machineRestarted(long appliedIndex, long told) {
        inbox.post(() -> {
            try {
                RaftLog log = set(parts).ratis().division().orElseThrow().getRaftLog();
                set(parts).applier().handAgain(appliedIndex, log);
            } catch (IOException | RuntimeException e) {
                failed.accept(e);
            }
        });
    }

    @Override
    public void snapshotSaved(LogPosition position) {
        set(parts).snapshots().saved(position);
    }

    @Override
    public void snapshotAbandoned(String reason) {
        set(parts).snapshots().abandoned(reason);
    }

    // ---- events of the log

    @Override
    public Request @Nullable [] committed(LogEntry entry, @Nullable Envelope proposed) {
        set(parts).founder().committed(entry);
        Request[] requests = set(proposals).committed(entry.term(), proposed);
        if (entry.term() != lastTerm) {
            lastTerm = entry.term();
            set(proposals).began(lastTerm);
        }
        if (Entries.type(entry.payload()) == Entries.CONFIGURATION) {
            set(parts).agreed().committed(Entries.configuration(entry.index(), entry.payload()));
            inbox.post(() -> {});
        }
        set(parts).snapshots().grown(entry.payload().length);
        return requests;
    }

    @Override
    public void leads(RaftPeerId leader) {
        String address = MemberName.of(leader).address();
        set(parts).machine().leads(address);
        inbox.post(() -> elected.accept(address));
        inbox.post(() -> unsettled = true);
    }

    @Override
    public void configured() {
        inbox.post(() -> unsettled = true);
    }

    /** On the leader, writes a configuration entry if the members or settings differ from those in the log. */
    private void settle() {
        RatisServer server = set(parts).ratis();
        Agreed agreed = set(parts).agreed();
        RaftConfiguration members = server.ask(Division::getRaftConf).orElse(null);
        if (members == null || !server.leads()) {
            // This node may be a new leader that is not ready yet; then try again later.
            unsettled = server.isLeader();
        } else if (afterBackup != null && !agreed.isMember()) {
            if (set(proposals).write(Entries.commands(0, 0, List.of(afterBackup)))) {
                afterBackup = null;
            }
        } else {
            Configuration known = agreed.configuration();
            Configuration next = agreed.next(members);
            unsettled = !next.equals(known) && !set(proposals).write(Entries.configuration(0, next));
        }
        if (unsettled) {
            stage.schedule(SETTLE_NANOS, () -> inbox.post(() -> {}));
        }
    }

    @Override
    public void failed(Throwable cause) {
        failed.accept(cause);
    }

    @Override
    public void skipped(Configuration configuration) {
        set(parts).agreed().committed(configuration);
        set(proposals).skipped();
    }

    @Override
    public String invited(Founder.Invitation invitation) {
        return set(parts)
                .founder()
                .invited(invitation, leads(), set(parts).ratis().size());
    }

    /** Proposes a no-op entry, unless another proposal is in flight. Thread-safe. */
    void writeEmptyEntry() {
        inbox.post(() -> set(proposals).write(Entries.noop(0)));
    }

    // ---- shutdown

    /** Whether no client's command is in progress. May be called on any thread, but is approximate there. */
    boolean isIdle() {
        return set(proposals).isIdle() && set(reads).isIdle();
    }

    void stop() {
        inbox.post(() -> {
            set(proposals).stop();
            set(reads).stop();
        });
    }
}
