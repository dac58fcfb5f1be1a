package dev.huck.example.clone.version;

import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.api.WriteHandler;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Supports rolling upgrades: a write command that the first release lacks takes effect only when every member supports
 * it. A new command needs no code for this check, as long as {@link #VERSION_1_WRITES} lists the writes of that release.
 *
 * <p>Until all members are upgraded, such a command is refused before it is proposed. If the client's node has just
 * started and does not know the cluster's command version, the command is logged and fails with exactly the error of
 * the first release, because nodes compare their results.
 */
public final class CommandVersionGate {
    /** The command version that enables the commands of Redis 7.0 except scripts. The first release has version 1. */
    public static final int REDIS_7_0_VERSION = 2;
    /** The command version that enables scripts. A node without a script engine does not support this version. */
    public static final int SCRIPTS_VERSION = 3;
    /**
     * The command version that enables the commands of Redis 7.4 and later ({@link SyntaxVersions}), and their behaviour
     * where it differs from Redis 7.0. It includes scripts.
     */
    public static final int REDIS_7_4_VERSION = 4;

    /** The command version that enables {@code MemoryGrants} and replication to followers, and sends a shard only the scripts that it lacks. */
    public static final int NODE_LIMITS_VERSION = 5;

    /** The command version that enables the additions of Redis 8, short effects for followers, and a standby's second copy. */
    public static final int REDIS_8_VERSION = 6;

    /** The command version that enables what Huck 2.0 changes in the effects of writes. */
    public static final int HUCK_2_VERSION = 7;

    /** The write commands of the first release, in which {@code SET} had no options. */
    private static final Set<String> VERSION_1_WRITES = Set.of(
            "append",
            "decr",
            "decrby",
            "del",
            "flushall",
            "flushdb",
            "getdel",
            "getset",
            "incr",
            "incrby",
            "mset",
            "set",
            "setnx");

    private static final Set<String> VERSION_5_COMMANDS = Set.of(
            "cluster|getkeysinslot",
            "cluster|replicas",
            "cluster|slaves",
            "raft|canstop",
            "raft|group|restore",
            "raft|health",
            "replication",
            "replication-ping",
            "replication-stop",
            "shardcheck",
            "shardcheck-finding");

    /** The subcommands of {@code RAFT} that nodes with version 5 lack. */
    private static final Set<String> VERSION_6_RAFT_SUBCOMMANDS = Set.of("compare", "feed", "version");

    /** The highest command version that this node has applied a write with. */
    private volatile int appliedVersion;

    /**
     * Whether a command must behave as it did before {@link #REDIS_7_4_VERSION}, because it is part of a log entry of an
     * earlier version. A read outside the log never has to.
     */
    public static boolean isBeforeRedis74(ReadContext context) {
        return context instanceof WriteContext write && write.version() < REDIS_7_4_VERSION;
    }

    /** Like {@link #isBeforeRedis74}, for {@link #REDIS_8_VERSION}. */
    public static boolean isBeforeRedis8(ReadContext context) {
        return context instanceof WriteContext write && write.version() < REDIS_8_VERSION;
    }

    /** Whether a log entry may restore a payload of Redis 8.10 or Valkey 9.2, which earlier command versions refuse. */
    public static boolean acceptsRedis810Payloads(WriteContext context) {
        return context.version() >= NODE_LIMITS_VERSION;
    }

    /** Whether an entry's command version is older than a command of the clone or of a node that version 5 has added. */
    public static boolean lacksVersion5Command(WriteContext context, Command command) {
        if (context.version() >= NODE_LIMITS_VERSION) {
            return false;
        }
        String name = command.name();
        for (int i = 0; i < Math.min(2, command.count()) && !VERSION_5_COMMANDS.contains(name); i++) {
            name += "|" + command.string(i).toLowerCase(Locale.ROOT);
        }
        return VERSION_5_COMMANDS.contains(name);
    }

    /** Whether a script that has written may exceed the limit of {@code CommandHeapGuard}. */
    public static boolean letsScriptsFinish(WriteContext context) {
        return context.version() >= NODE_LIMITS_VERSION;
    }

    /** Fails a write of replication or of the check for shards, as earlier releases do, unless the entry's version has it. */
    public static void requireReplication(WriteContext context, Command command) {
        if (context.version() < NODE_LIMITS_VERSION) {
            throw CommandException.unknown(command);
        }
    }

    /** Refuses such a command before it is proposed, if a member is known to lack it. */
    public static void checkReplicationBeforeProposal(Caller caller) {
        if (caller.version() != 0 && caller.version() < NODE_LIMITS_VERSION) {
            throw oldMembersError();
        }
    }

    /** Whether the command version of a log entry does not have a command of this name. */
    public static boolean lacksCommand(WriteContext context, Command command) {
        return lacksCommand(context.version(), command);
    }

    private static boolean lacksCommand(int version, Command command) {
        return SyntaxVersions.lacksName(version, command)
                || (version < REDIS_7_4_VERSION && Redis74Syntax.isNewInLogEntry(command));
    }

    /** Whether the ACL checks of an entry's command version do not know a command. */
    public static boolean isUnknownToAcl(WriteContext context, Command command) {
        return lacksVersion5Command(context, command)
                || (isBeforeRedis8(context)
                        && command.name().equals("raft")
                        && command.count() > 0
                        && VERSION_6_RAFT_SUBCOMMANDS.contains(command.string(0).toLowerCase(Locale.ROOT)))
                || (context.version() < HUCK_2_VERSION
                        && command.name().equals("raft")
                        && command.count() > 0
                        && (command.is(0, "release") || command.is(0, "choose")))
                || SyntaxVersions.lacksName(Math.max(context.version(), REDIS_7_4_VERSION), command)
                || (isBeforeRedis74(context) && Redis74Syntax.isUnknownToAcl(command));
    }

    /** Returns those of the commands whose names the command version of a log entry has. */
    public static List<Command> knownCommands(WriteContext context, List<Command> commands) {
        return context.version() < HUCK_2_VERSION
                ? commands.stream().filter(each -> !lacksCommand(context, each)).toList()
                : commands;
    }

    /** Returns a command that the parsers refuse if it has an option that the entry's command version lacks. */
    public static Command withNewOptionUnknown(WriteContext context, Command command) {
        return SyntaxVersions.withNewOptionUnknown(context.version(), command);
    }

    /** Whether a command version lacks a command, or one of its options. */
    private static boolean lacksSyntax(int version, Command command) {
        return lacksCommand(version, command)
                || SyntaxVersions.lacksOption(version, command)
                || (version < REDIS_7_4_VERSION && Redis74Syntax.earlierError(command) != null);
    }

    /** Runs a command within a log entry, with the syntax and the error messages of the entry's command version. */
    public static void run(CommandTable commands, WriteContext context, Command command, Reply reply)
            throws IOException {
        if (lacksCommand(context, command)) {
            throw CommandException.unknown(command);
        }
        if (!isBeforeRedis74(context)) {
            commands.run(context, withNewOptionUnknown(context, command), reply);
            return;
        }
        CommandException error = Redis74Syntax.earlierError(command);
        if (error != null) {
            throw error;
        }
        try {
            commands.run(context, withNewOptionUnknown(context, command), reply);
        } catch (CommandException e) {
            throw Redis74Syntax.withEarlierMessage(e);
        }
    }

    /** Refuses a command that is about to be proposed, if a member is known to lack the command or one of its options. */
    public static void checkSyntaxBeforeProposal(Caller caller, Command command) {
        int inUse = caller.version();
        if (inUse != 0 && lacksSyntax(inUse, command)) {
            throw inUse == REDIS_7_0_VERSION ? noScriptEngineError() : oldMembersError();
        }
    }

    /** Dispatches a command from a table, both when the command is routed and when it is applied. */
    @SuppressWarnings("ReferenceEquality")
    public void dispatch(CommandTable commands, Applier applier, Command command) {
        int applied = appliedVersion;
        boolean mayBeNew = applied < REDIS_7_4_VERSION || (applied < HUCK_2_VERSION && lacksSyntax(applied, command));
        CommandSpec spec = mayBeNew ? specOfNewWrite(commands, command) : null;
        if (spec == null) {
            commands.dispatch(applier, command);
            return;
        }
        if (applier.caller() != Caller.NONE || !lacksSyntax(SCRIPTS_VERSION, command)) {
            spec.accept(command);
        }
        rejectIfOldMembers(applier.caller());
        checkSyntaxBeforeProposal(applier.caller(), command);
        WriteHandler handler = (context, same, reply) -> {
            if (!isUpgraded(context)) {
                throw same.name().equals("set") ? CommandException.syntax() : CommandException.unknown(same);
            }
            run(commands, context, same, reply);
        };
        if (spec.flags().contains("blocking")) {
            applier.writeOrWait(handler, command);
        } else {
            applier.write(handler, command);
        }
    }

    /** Refuses a command that the first release lacks, if a member is known to run that release. */
    public void rejectIfOldMembers(Caller caller) {
        int inUse = caller.version();
        if (inUse != 0 && inUse < REDIS_7_0_VERSION) {
            throw oldMembersError();
        }
    }

    private static CommandException noScriptEngineError() {
        return new CommandException("ERR not done: some nodes of this cluster can't run scripts, and then also lack the"
                + " commands and options that are newer than Redis 7.0; their logs say why");
    }

    private static CommandException oldMembersError() {
        return new CommandException("ERR not done: some nodes of this cluster are older and lack this command, or an"
                + " option of it; update them, then try again");
    }

    /**
     * Refuses a script before it is proposed, unless every member can run scripts.
     *
     * @param inUse the cluster's command version; 0 if not known yet
     */
    public static void checkScriptBeforeProposal(int inUse, Command command) {
        if (inUse == 1) {
            throw oldMembersError();
        } else if (inUse != 0) {
            requireScripts(inUse, command);
        }
    }

    /** Returns the specification of a write command that the first release lacks, or null for any other command. */
    private static @Nullable CommandSpec specOfNewWrite(CommandTable commands, Command command) {
        if (VERSION_1_WRITES.contains(command.name()) && !(command.name().equals("set") && command.count() > 2)) {
            return null;
        }
        CommandSpec spec = commands.spec(command);
        return spec != null && spec.flags().contains("write") ? spec : null;
    }

    /** Refuses a script while it is applied, unless every member can run scripts. */
    public static void requireScripts(int inUse, Command command) {
        if (inUse == 1) {
            throw CommandException.unknown(command); // Nodes of the first release give the same error.
        } else if (inUse < SCRIPTS_VERSION) {
            throw new CommandException(
                    "ERR not done: some nodes of this cluster can't run scripts; their logs say why");
        }
    }

    /** Whether this node has applied a write under {@link #REDIS_7_4_VERSION}. Nodes may disagree on the result. */
    public boolean hasAppliedRedis74() {
        return appliedVersion >= REDIS_7_4_VERSION;
    }

    /** Whether every member supports {@link #REDIS_7_0_VERSION}. */
    public boolean isUpgraded(WriteContext context) {
        int inUse = context.version();
        if (inUse > appliedVersion) {
            appliedVersion = inUse;
        }
        return inUse >= REDIS_7_0_VERSION;
    }
}
