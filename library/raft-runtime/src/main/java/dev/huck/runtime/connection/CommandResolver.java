package dev.huck.runtime.connection;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandSpec;
import dev.huck.runtime.entry.SessionTag;
import dev.huck.runtime.reply.ApplicationErrors;
import dev.huck.runtime.user.AclScope;
import dev.huck.runtime.user.ConnectionPrincipal;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Looks a client's commands up in the tables of one group, and checks the client's permissions. Thread-safe. */
final class CommandResolver {
    private final SharedConnectionContext context;
    private final BuiltInCommandTable commands;

    CommandResolver(SharedConnectionContext context) {
        this.context = context;
        this.commands = context.commands();
    }

    /**
     * Resolves a command, and records a denial in {@code ACL LOG}.
     *
     * @param user null for a client with all permissions
     * @param isInTransaction tells whether the command is part of a transaction; evaluated only if the command is denied
     */
    ResolvedCommand resolve(Command command, @Nullable ConnectionPrincipal user, Predicate<Command> isInTransaction) {
        return resolve(command, commands.lookUp(command), user, isInTransaction);
    }

    /** Resolves a command that has been looked up. */
    ResolvedCommand resolve(
            Command command,
            CommandLookup lookup,
            @Nullable ConnectionPrincipal user,
            Predicate<Command> isInTransaction) {
        CommandSpec spec = specOf(command, lookup);
        boolean isLimited = user != null && !user.hasAllPermissions();
        return new ResolvedCommand(
                command,
                lookup,
                spec,
                user != null && isLimited
                        ? refusal(command, lookup, spec, user, () -> isInTransaction.test(command))
                        : null);
    }

    /** Looks a command up without checking permissions. */
    ResolvedCommand lookUp(Command command) {
        return resolve(command, null, any -> false);
    }

    private @Nullable CommandSpec specOf(Command command, CommandLookup lookup) {
        return lookup.isFound() ? lookup.spec() : context.machine().commands().spec(command);
    }

    /** The checks follow Redis's order: arity, authentication, then permissions. */
    private @Nullable String refusal(
            Command command,
            CommandLookup lookup,
            @Nullable CommandSpec spec,
            ConnectionPrincipal user,
            BooleanSupplier isInTransaction) {
        if (spec == null && lookup.isBuiltIn()) {
            return null; // The node itself rejects an unknown subcommand of a built-in command.
        }
        if (spec != null && !spec.arity().accepts(command.count())) {
            return arityError(spec, command);
        }
        if (carriesCommand(spec) && command.count() > 1) {
            Command call = command.carried(1);
            CommandSpec called = context.machine().commands().spec(call);
            if (called != null && !carriesCommand(called)) {
                return refusal(call, CommandLookup.NOT_FOUND, called, user, isInTransaction);
            }
        }
        String refusal = user.refusal(spec, command, scopeOf(command, lookup, spec, user), isInTransaction);
        if (refusal != null || !SessionTag.isTagged(command)) {
            return refusal;
        }
        Command carried = SessionTag.carried(command);
        CommandLookup inner = commands.lookUp(carried);
        // A session can't carry a built-in command, so the node refuses that command anyway.
        return inner.isBuiltIn() ? null : refusal(carried, inner, specOf(carried, inner), user, isInTransaction);
    }

    /** Whether a user may run a command. Records no denial, and does not check a command that this one carries. */
    boolean mayRun(Command command, ConnectionPrincipal user) {
        CommandLookup lookup = commands.lookUp(command);
        CommandSpec spec = specOf(command, lookup);
        return user.mayRun(spec, command, scopeOf(command, lookup, spec, user));
    }

    private AclScope scopeOf(
            Command command, CommandLookup lookup, @Nullable CommandSpec spec, ConnectionPrincipal user) {
        Command meant = lookup.isFound() ? null : lookup.asGroupCommand(command);
        return meant == null
                ? AclScope.of(spec, command, user.group())
                : AclScope.of(commands.lookUp(meant).spec(), meant, user.group());
    }

    /** Whether a command only runs the command that follows its first argument, and so needs just that command's rights. */
    private static boolean carriesCommand(@Nullable CommandSpec spec) {
        return spec != null
                && spec.flags().contains("carries_command")
                && !spec.flags().contains("internal");
    }

    private static @Nullable String arityError(CommandSpec spec, Command command) {
        try {
            spec.accept(command);
            return null;
        } catch (CommandException e) {
            return ApplicationErrors.message(e);
        }
    }
}
