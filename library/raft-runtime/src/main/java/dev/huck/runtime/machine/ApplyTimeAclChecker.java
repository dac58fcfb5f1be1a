package dev.huck.runtime.machine;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.WriteContext;
import dev.huck.runtime.user.AclDenial;
import dev.huck.runtime.user.AclRuleException;
import dev.huck.runtime.user.AclRuleParser;
import dev.huck.runtime.user.AclScope;
import dev.huck.runtime.user.AclUser;
import dev.huck.runtime.user.Authenticator;
import dev.huck.runtime.user.KnownCommandNames;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Checks ACL permissions for the commands that a script or transaction runs while it is being applied. Only the
 * replicated users count, not the node's own password, so every node decides alike. Outside the default group, the log entry has the user's rules. State machine thread only.
 */
public final class ApplyTimeAclChecker {
    private static final int MAX_CACHED_USERS = 256;

    private final ReplicatedState state;
    private final Function<Command, @Nullable CommandSpec> nodeCommands;
    private final Authenticator authenticator;

    /** The users whose rules were in log entries, by their text. */
    private final Map<String, AclUser> loggedUsers = new HashMap<>();

    /**
     * @param nodeCommands returns the description of a command that the node answers itself; null for other commands
     * @param authenticator records denied commands in the ACL log
     */
    public ApplyTimeAclChecker(
            ReplicatedState state, Function<Command, @Nullable CommandSpec> nodeCommands, Authenticator authenticator) {
        this.state = state;
        this.nodeCommands = nodeCommands;
        this.authenticator = authenticator;
    }

    WriteContext.Permission check(@Nullable String name, Command command, boolean isTried) {
        CommandSpec spec = nodeCommands.apply(command);
        spec = spec == null ? state.machine().commands().spec(command) : spec;
        if (spec == null) {
            return WriteContext.Permission.UNKNOWN_COMMAND;
        }
        if (name == null || spec.flags().contains("no_auth")) {
            return WriteContext.Permission.GRANTED;
        }
        int space = name.indexOf(' ');
        AclUser user = space < 0 ? state.users().get(name) : loggedUser(name);
        AclScope scope = AclScope.of(spec, command, space < 0 ? Groups.DEFAULT : null);
        // A deleted user is treated as a new user, who has no permissions.
        AclDenial denial = (user == null ? AclUser.NEW : user).check(spec, command, scope);
        if (denial == null) {
            return WriteContext.Permission.GRANTED;
        }
        if (isTried) {
            authenticator.recordScriptDenial(denial, space < 0 ? name : name.substring(0, space));
        }
        return switch (denial.reason()) {
            case COMMAND, GROUP, AUTH -> WriteContext.Permission.COMMAND_DENIED;
            case KEY, KEY_PREFIX -> WriteContext.Permission.KEY_DENIED;
            case CHANNEL -> WriteContext.Permission.CHANNEL_DENIED;
        };
    }

    private AclUser loggedUser(String line) {
        if (loggedUsers.size() > MAX_CACHED_USERS) {
            loggedUsers.clear();
        }
        return loggedUsers.computeIfAbsent(line, ApplyTimeAclChecker::parse);
    }

    private static AclUser parse(String line) {
        List<String> words = List.of(line.split(" "));
        try {
            return AclRuleParser.apply(AclUser.NEW, words.stream().skip(1).toList(), KnownCommandNames.ANY);
        } catch (AclRuleException e) {
            return AclUser.NEW; // A client with all permissions has sent the internal command itself.
        }
    }
}
