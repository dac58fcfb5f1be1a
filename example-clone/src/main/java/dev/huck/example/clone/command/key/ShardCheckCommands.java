package dev.huck.example.clone.command.key;

import static dev.huck.raft.api.Arity.arity;

import dev.huck.example.clone.command.support.ShardRules;
import dev.huck.example.clone.store.CommandVersionGate;
import dev.huck.example.clone.store.CrossSlotCheck;
import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.DatabaseContents;
import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.CommandTips;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteHandler;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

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
    private final Map<String, Long> proposedAt = new ConcurrentHashMap<>();

    public ShardCheckCommands(Database database) {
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
        table.write("shardcheck|stop", arity(1), write(command -> check.stop()), spec -> admin(spec)
                .help("Ends the check."));
        table.read("shardcheck|report", arity(1), this::report, spec -> admin(spec)
                .help("Returns the findings, with an example of each."));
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
    public void beforeCommand(CommandTable commands, Caller caller, Command command) {
        if (command.name().equals(NAME)) {
            CommandVersionGate.checkReplicationBeforeProposal(caller);
        }
        CommandSpec spec = check.capture().isOn() && caller != Caller.NONE ? commands.spec(command) : null;
        if (spec == null || spec.flags().contains("internal") || spec.flags().contains("admin")) {
            return;
        }
        String name = command.name().toUpperCase(Locale.ROOT);
        String example = new CrossSlotCheck.Keys().add(spec, command).example();
        if (caller.database() != 0 && !spec.keySpecs().isEmpty()) {
            propose(caller, "database " + caller.database(), "is used, as by " + name);
        } else if (example != null) {
            boolean isSplit = commands.tips(command.name()).request() == CommandTips.RequestPolicy.MULTI_SHARD;
            propose(caller, name + (isSplit ? ", only at a cluster port" : ""), example);
        } else if (spec.arity().accepts(command.count())) {
            try {
                ShardRules.check(command);
            } catch (CommandException refusal) {
                propose(caller, name, String.valueOf(refusal.getMessage()));
            }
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
