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

/** Replicates the machine with Ratis: the seam's lower side. Its own stage does the work that is not Ratis's. */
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
    /** What comes before everything else in a cluster that begins with a backup; null for none. */
    private @Nullable Command afterBackup;
    /** Whether the members, or what they have agreed on, may have to be written. */
    private boolean unsettled;
    /** The thread that applies: the term of the last entry. */
    private long lastTerm;

    /**
     * Creates the object, which does nothing before {@link #serve}.
     *
     * @param failed takes the error that ends the node; any thread
     * @param elected takes the address of each new leader, on this stage
     */
    Replication(Environment environment, Options options, Consumer<Throwable> failed, Consumer<String> elected) {
        this.elected = elected;
        this.environment = environment;
        this.options = options;
        this.failed = failed;
        this.stage = environment.stage("ratis");
        this.inbox = new Mailbox<>(stage, TASKS_A_TURN, this::turn);
    }

    /** Wires the parts together, before Ratis starts. */
    void serve(Parts all, @Nullable Command first) {
        long request = options.requestTimeout().toNanos();
        long answer = options.electionTimeoutMax().toNanos();
        parts = all;
        afterBackup = first;
        proposals = new Proposals(environment, stage, inbox::post, all.ratis(), all.machine(), request);
        reads = new ReadRounds(environment, stage, inbox::post, all.ratis(), all.machine(), request, answer);
    }

    /** A part that is there once the node is wired together. */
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

    // ---- what clients need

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

    /** The leader's address, if this node sends clients there; else null. */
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

    /** No read is ever admitted by a lease. */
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

    // ---- what the machine reports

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

    // ---- what is in the log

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

    /** If this node leads, writes what the members have agreed on, unless that is in the log. */
    private void settle() {
        RatisServer server = set(parts).ratis();
        Agreed agreed = set(parts).agreed();
        RaftConfiguration members = server.ask(Division::getRaftConf).orElse(null);
        if (members == null || !server.leads()) {
            // It may be about to.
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

    /** Writes an entry without content, unless another one is on its way. Any thread. */
    void writeEmptyEntry() {
        inbox.post(() -> set(proposals).write(Entries.noop(0)));
    }

    // ---- the end

    /** Whether no client's command is on its way. Any thread, roughly. */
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
