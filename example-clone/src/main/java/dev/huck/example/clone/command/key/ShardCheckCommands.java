package dev.huck.example.clone.command.key;

import static dev.huck.raft.api.Arity.arity;

import dev.huck.example.clone.command.support.ShardRules;
import dev.huck.example.clone.store.CrossSlotCheck;
import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.DatabaseContents;
import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.CommandTips;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteHandler;
import dev.huck.raft.api.redis.RedisCaller;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * {@code SHARDCHECK}, which tells what would fail if the data were in shards. Only a client's node sees its reads, so that node checks each
 * single command, and logs what it finds.
 */
public final class ShardCheckCommands {
    private static final String NAME = "shardcheck";
    private static final String FINDING = "shardcheck-finding";
    private static final int MAX_TEXT_BYTES = 1_000;

    /** A proposal may be in flight or lost, so it is repeated only after this time. */
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Database database;
    private final CrossSlotCheck check;
    private final Predicate<Command> isShared;
    private final Function<Caller, Optional<byte[]>> firstWatchedKey;
    private final Map<String, Long> proposedAt = new ConcurrentHashMap<>();

    /** @param isShared tells the commands that change the state which all shards share */
    public ShardCheckCommands(
            Database database, Predicate<Command> isShared, Function<Caller, Optional<byte[]>> firstWatchedKey) {
        this.firstWatchedKey = firstWatchedKey;
        this.isShared = isShared;
        this.database = database;
        this.check = database.crossSlotCheck();
    }

    public void declare(CommandTable.Builder table) {
        table.group("server");
        table.container(NAME, "Tells which commands of the clients a cluster with shards would refuse.");
        table.write(
                "shardcheck|start",
                arity(1),
                write(command -> {
                    check.start();
                    proposedAt.clear();
                }),
                spec -> admin(spec).help("Forgets the findings, and checks the commands at all nodes from now on."));
        table.write(
                "shardcheck|stop",
                arity(1),
                write(command -> check.stop()),
                spec -> admin(spec).help("Ends the check."));
        table.read(
                "shardcheck|report",
                arity(1),
                this::report,
                spec -> admin(spec).help("Returns the findings, with an example of each."));
        table.write(
                FINDING,
                arity(2),
                write(command -> check.add(command.string(0), command.string(1))),
                spec -> spec.flags("internal", "admin")
                        .check(finding -> {
                            if (finding.length(0) + finding.length(1) > MAX_TEXT_BYTES) {
                                throw CommandException.syntax();
                            }
                        })
                        .help("Records a finding of SHARDCHECK; not for clients.", "kind", "example"));
    }

    private static CommandSpec admin(CommandSpec spec) {
        return spec.flags("admin", "noscript", "no_multi");
    }

    private static WriteHandler write(Consumer<Command> change) {
        return (context, command, reply) -> {
            CommandVersionGate.requireReplication(context, command);
            change.accept(command);
            reply.ok();
        };
    }

    /** Called by any thread that routes a command. */
    @SuppressWarnings("ReferenceEquality")
    public void beforeCommand(CommandTable commands, Caller caller, Command command) {
        if (command.name().equals(NAME)) {
            CommandVersionGate.checkReplicationBeforeProposal(caller);
        }
        if (!check.capture().isOn() || caller == Caller.NONE) {
            return;
        }
        String name = command.name().toUpperCase(Locale.ROOT);
        CommandSpec spec = commands.spec(command);
        if (command.name().equals("select")) { // The state machine sees this command only in a transaction.
            checkRules(caller, name, command);
        }
        if (spec == null || spec.flags().contains("internal") || spec.flags().contains("admin")) {
            return;
        }
        CrossSlotCheck.Keys keys = new CrossSlotCheck.Keys();
        if (command.name().equals("watch")) {
            firstWatchedKey.apply(caller).ifPresent(keys::add);
        }
        String example = keys.add(spec, command).example();
        if (RedisCaller.of(caller).database() != 0) {
            onDatabaseUsed(caller, RedisCaller.of(caller).database(), command.name());
        } else if (RedisCaller.of(caller).attachment() instanceof RedisCaller.Transaction transaction
                && transaction.queuedCommands() >= 0
                && isShared.test(command)) {
            String subcommand = spec.name().replace('|', ' ').toUpperCase(Locale.ROOT);
            propose(caller, subcommand + " in a transaction", "concerns all shards");
        } else if (example != null) {
            boolean isSplit = commands.tips(command.name()).request() == CommandTips.RequestPolicy.MULTI_SHARD;
            propose(caller, name + (isSplit ? ", only at a cluster port" : ""), example);
        } else if (spec.arity().accepts(command.count())) {
            checkRules(caller, name, command);
        }
    }

    private void checkRules(Caller caller, String name, Command command) {
        try {
            ShardRules.check(command);
        } catch (CommandException refusal) {
            propose(caller, name, String.valueOf(refusal.getMessage()));
        }
    }

    /** Called by any thread for a command of a client in a database other than 0. */
    public void onDatabaseUsed(Caller caller, int number, String command) {
        if (check.capture().isOn()) {
            propose(caller, "database " + number, "is used, as by " + command.toUpperCase(Locale.ROOT));
        }
    }

    private void propose(Caller caller, String kind, String example) {
        long now = System.nanoTime();
        Long before = proposedAt.get(kind);
        if (!check.capture().findings().containsKey(kind) && (before == null || now - before > RETRY_NANOS)) {
            proposedAt.put(kind, now);
            caller.propose(Command.of(FINDING, kind, example));
        }
    }

    private void report(ReadContext context, Command command, Reply reply) {
        CrossSlotCheck.State state = check.capture();
        List<String> lines = new ArrayList<>();
        for (int number = 1; number < Database.COUNT; number++) {
            DatabaseContents contents = database.contents(number);
            if (contents != null && contents.keys.size() > 0) {
                lines.add("database " + number + ": has " + contents.keys.size() + " keys");
            }
        }
        state.findings().forEach((kind, example) -> lines.add(kind + ": " + example));
        lines.add(
                0,
                (lines.isEmpty() ? "no findings" : "findings: " + lines.size())
                        + (state.isOn() ? "; the check is on" : "; the check is off, see SHARDCHECK START"));
        reply.value(lines);
    }
}
