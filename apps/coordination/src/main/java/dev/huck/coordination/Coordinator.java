package dev.huck.coordination;

import static dev.huck.raft.api.Arity.arity;

import dev.huck.common.LoggedRefusals;
import dev.huck.coordination.feature.CommandVersions;
import dev.huck.coordination.feature.CoordinatorFeature;
import dev.huck.coordination.lock.LockFeature;
import dev.huck.coordination.lock.WriteAcl;
import dev.huck.coordination.tree.NamespaceCommands;
import dev.huck.coordination.tree.TreeFeature;
import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.ComparableState;
import dev.huck.raft.api.LeaseAware;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.MemoryAccount;
import dev.huck.raft.api.Metric;
import dev.huck.raft.api.RecreationAware;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.TimeCorrection;
import dev.huck.raft.api.UnescapedErrors;
import dev.huck.raft.api.VersionRange;
import dev.huck.raft.api.WriteContext;
import dev.huck.server.HuckServer;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.UnaryOperator;

/** The state machine of the coordination service. It only combines the features: the tree and the locks. */
public final class Coordinator
        implements Machine, TimeCorrection.Handler, LeaseAware, RecreationAware, UnescapedErrors, MemoryAccount {
    /** The format version of the whole snapshot. Each feature's section has a format version of its own. */
    private static final int FORMAT = 1;

    private static final String AFTER_BACKUP = "afterbackup";

    private final TreeFeature tree = new TreeFeature(this::holds, this::requireOpenSession, this::mayRun);
    private final LockFeature locks = new LockFeature(tree.sessionKeys());
    private final List<CoordinatorFeature> features = List.of(tree, locks);
    private final CommandTable commands;

    /** Creates a service with an empty tree and no locks. */
    public Coordinator() {
        CommandTable.Builder table = CommandTable.builder();
        features.forEach(feature -> feature.declare(table));
        table.group("server")
                .write(
                        AFTER_BACKUP,
                        arity(0),
                        (context, command, reply) -> {
                            features.forEach(feature -> feature.afterBackup(context));
                            reply.ok();
                        },
                        spec -> spec.flags("admin")
                                .help(
                                        "Ends all sessions, grants no locks until they would have expired, and continues with tokens and change numbers that were never used. Runs automatically after --restore and force-config, and in a namespace that is created again."));
        locks.acl().declare(table);
        commands = table.build().withOwner(this);
        locks.acl().setCommandTable(commands);
    }

    /** Starts a node of the coordination service. */
    public static void main(String[] arguments) {
        HuckServer.of("coordinator", Coordinator::new)
                .description("Keeps a tree of values, locks and elections for programs that work together.")
                .run(arguments);
    }

    private boolean holds(String path, long token) {
        return locks.holds(path, token);
    }

    private boolean mayRun(Command command) {
        return locks.acl().mayRun(command);
    }

    private void requireOpenSession(UUID id) {
        locks.requireOpenSession(id);
    }

    @Override
    public VersionRange versions() {
        return CommandVersions.SUPPORTED;
    }

    /** A command that gets {@code BUSY} for a limit or during an upgrade has changed nothing, and should be retried. */
    @Override
    public boolean isSentUnescaped(String error) {
        return error.startsWith("BUSY ");
    }

    @Override
    public CommandTable commands() {
        return commands;
    }

    @Override
    public Map<String, UnaryOperator<Command>> groupCommands() {
        return NamespaceCommands.translations();
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public void command(Applier applier, Command command) {
        Command complete = command;
        if (applier.caller() != Caller.NONE) {
            for (CoordinatorFeature feature : features) {
                complete = feature.complete(applier.caller(), complete);
            }
            // A completed command is routed again, and wrapped then.
            complete = complete == command ? locks.acl().wrapWithUser(applier.caller(), command) : complete;
        }
        if (complete != command) {
            applier.replace(complete);
            return;
        }
        try {
            if (!locks.route(applier, command)) {
                commands.dispatch(applier, command);
            }
        } catch (CommandException e) {
            LoggedRefusals.applyOrThrow(e, commands, applier, command);
        }
    }

    @Override
    public long nextTick() {
        long next = Long.MAX_VALUE;
        for (CoordinatorFeature feature : features) {
            next = Math.min(next, feature.nextTick());
        }
        return next;
    }

    @Override
    public void tick(WriteContext context) throws IOException {
        for (CoordinatorFeature feature : features) {
            feature.tick(context);
        }
    }

    @Override
    public void timeCorrected(WriteContext context, TimeCorrection correction) {
        tree.timeCorrected(context, correction);
    }

    @Override
    public Snapshot snapshot() {
        Map<String, Snapshot> captured = new LinkedHashMap<>();
        features.forEach(feature -> captured.put(feature.name(), feature.snapshot()));
        return new Snapshot() {
            @Override
            public void writeTo(DataOutput out) throws IOException {
                out.writeInt(FORMAT);
                out.writeInt(captured.size());
                for (Map.Entry<String, Snapshot> feature : captured.entrySet()) {
                    out.writeUTF(feature.getKey());
                    feature.getValue().writeTo(out);
                }
            }

            @Override
            public void discard() {
                captured.values().forEach(Snapshot::discard);
            }
        };
    }

    @Override
    public void restore(DataInput in) throws IOException {
        int format = in.readInt();
        if (format != FORMAT) {
            throw new IOException("a snapshot of format " + format + "; this version of the coordinator reads " + FORMAT
                    + ": install the one that wrote it, or a newer one");
        }
        for (int left = in.readInt(); left > 0; left--) {
            String name = in.readUTF();
            feature(name).restore(in);
        }
    }

    @Override
    public Optional<ComparableState> comparableState() {
        return Optional.of(ComparableState.allOf(
                features.stream().map(CoordinatorFeature::comparableState).toList()));
    }

    @Override
    public Optional<Command> afterBackup() {
        return Optional.of(Command.of(AFTER_BACKUP));
    }

    /** As after a restore, clients may have tokens and change numbers of which this state knows nothing. */
    @Override
    public Command afterRecreation() {
        return Command.of(AFTER_BACKUP);
    }

    @Override
    public Command holdGrants(Duration duration) {
        return Command.of(LockFeature.HOLD_GRANTS, duration.toSeconds());
    }

    @Override
    public Duration maxLease() {
        return LockFeature.MAX_TTL;
    }

    @Override
    public int firstVersionWithHold() {
        return CommandVersions.GRANT_HOLD;
    }

    private CoordinatorFeature feature(String name) throws IOException {
        for (CoordinatorFeature feature : features) {
            if (feature.name().equals(name)) {
                return feature;
            }
        }
        throw new IOException(
                "the snapshot has a section '" + name
                        + "', which this version of the coordinator does not know: install the one that wrote it, or a newer one");
    }

    @Override
    public Map<String, Long> memoryByKind() {
        Map<String, Long> bytes = new LinkedHashMap<>();
        features.forEach(feature -> bytes.putAll(feature.memoryByKind()));
        return bytes;
    }

    @Override
    public boolean freesMemory(Command write) {
        CommandSpec spec = commands.spec(WriteAcl.unwrap(write));
        return spec != null && spec.flags().contains("frees_memory");
    }

    @Override
    public Optional<Command> trimHistory(long bytes) {
        return Optional.of(tree.trimHistory(bytes));
    }

    @Override
    public List<Metric> measurements() {
        return CoordinatorMetrics.of(infoFields());
    }

    @Override
    public Map<String, Map<String, String>> info() {
        return Map.of("Coordination", infoFields());
    }

    private Map<String, String> infoFields() {
        Map<String, String> fields = new LinkedHashMap<>();
        features.forEach(feature -> fields.putAll(feature.info()));
        return fields;
    }
}
