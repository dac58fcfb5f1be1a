package dev.huck.example.clone.command.script;

import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.api.command.KeySpec;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Checks the commands of a script against the ACL of its user. The commands that a script calls are known only when it
 * is applied, so the client's node logs the script of a restricted user as {@code script-as user EVAL …}. That command
 * is internal, so only unrestricted users can send it directly.
 */
public final class ScriptAcl {
    private static final String AS = "script-as";
    private static final String DENIED = "ERR The user executing the script can't ";

    private CommandTable commands = CommandTable.EMPTY;
    /** The {@link Caller#limitedUser} whose script is running; null for an unrestricted user. */
    private @Nullable String name;

    /**
     * Returns the {@code script-as} command to log instead of a restricted user's script, or null if the client's
     * command needs no wrapper.
     */
    static @Nullable Command wrapWithUser(Caller caller, Command command) {
        String user = EvalVariant.includes(command) ? caller.limitedUser() : null;
        if (user == null) {
            return null;
        }
        Object[] words = new Object[command.count() + 2];
        words[0] = user;
        words[1] = command.name();
        for (int i = 0; i < command.count(); i++) {
            words[i + 2] = command.bytes(i);
        }
        return Command.of(AS, words);
    }

    /** Returns the script's command inside a {@code script-as} command; any other command as it is. */
    static Command unwrap(Command command) {
        return command.name().equals(AS) && command.count() >= 2 ? command.carried(1) : command;
    }

    void declare(CommandTable.Builder table) {
        // Like EVAL, this command lacks the write flag.
        table.write(
                AS,
                atLeast(2),
                this::run,
                spec -> CommandSpec.of(AS, atLeast(2), "internal", "may_grow")
                        .keys(KeySpec.counted(4).access("RW", "access", "update"))
                        .check(this::checkCarried)
                        .help(
                                "What the script of a user with limited rights becomes in the log; not for clients.",
                                "user",
                                "command",
                                "[word ...]"));
    }

    /** Sets the table that contains the commands which run scripts. */
    void setCommandTable(CommandTable table) {
        commands = table;
    }

    private void checkCarried(Command whole) {
        Command carried = whole.carried(1);
        CommandSpec spec = EvalVariant.includes(carried) ? commands.spec(carried) : null;
        if (spec == null) {
            throw new CommandException("ERR '" + AS + "' takes only commands that run a script");
        }
        spec.accept(carried);
    }

    private void run(WriteContext context, Command whole, Reply reply) throws IOException {
        name = whole.string(0);
        try {
            commands.run(context, whole.carried(1), reply);
        } finally {
            name = null;
        }
    }

    /**
     * Checks the user's permission for a command that the script is about to run.
     *
     * @throws CommandException if the user may not run the command
     */
    void check(WriteContext context, Command command) {
        if (name == null) {
            return;
        }
        WriteContext.Permission permission = context.permission(name, command, true);
        if (permission != WriteContext.Permission.GRANTED && !CommandVersionGate.isBeforeRedis74(context)) {
            throw new CommandException("ERR ACL failure in script: " + denial(permission, command));
        }
        String missing = switch (permission) {
            case GRANTED -> null;
            case COMMAND_DENIED, UNKNOWN_COMMAND -> "run this command or subcommand";
            case KEY_DENIED -> "access at least one of the keys mentioned in the command arguments";
            case CHANNEL_DENIED -> "publish to the channel mentioned in the command";
        };
        if (missing != null) {
            throw new CommandException(DENIED + missing);
        }
    }

    private String denial(WriteContext.Permission permission, Command command) {
        if (permission == WriteContext.Permission.KEY_DENIED || permission == WriteContext.Permission.CHANNEL_DENIED) {
            return "No permissions to access a "
                    + (permission == WriteContext.Permission.KEY_DENIED ? "key" : "channel");
        }
        CommandSpec spec = commands.spec(command);
        return "User " + String.valueOf(name).split(" ", 2)[0] + " has no permissions to run the '"
                + (spec == null ? command.name() : spec.name()) + "' command";
    }

    /** Implements {@code redis.acl_check_cmd}: whether the script's user may run the command. */
    boolean isPermitted(WriteContext context, Command command) {
        WriteContext.Permission permission = context.permission(name, command, false);
        if (permission == WriteContext.Permission.UNKNOWN_COMMAND
                || CommandVersionGate.isUnknownToAcl(context, command)) {
            throw new CommandException("ERR Invalid command passed to redis.acl_check_cmd()");
        }
        return permission == WriteContext.Permission.GRANTED;
    }
}
