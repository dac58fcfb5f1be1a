package dev.huck.raft.core.server.machine;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.Permission;
import dev.huck.raft.core.server.acl.AclDenial;
import dev.huck.raft.core.server.acl.AclUser;
import dev.huck.raft.core.server.acl.Authenticator;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Checks ACL permissions for the commands that a script or transaction runs while it is being applied. Only the
 * replicated users count, not the node's own password, so every node decides alike. State machine thread only.
 */
public final class ApplyTimeAclChecker {
    private final ReplicatedState state;
    private final Function<Command, @Nullable CommandSpec> nodeCommands;
    private final Authenticator authenticator;

    /**
     * Creates a checker for the users in the given state.
     *
     * @param nodeCommands returns the description of a command that the node answers itself; null for other commands
     * @param authenticator records denied commands in the ACL log
     */
    public ApplyTimeAclChecker(
            ReplicatedState state, Function<Command, @Nullable CommandSpec> nodeCommands, Authenticator authenticator) {
        this.state = state;
        this.nodeCommands = nodeCommands;
        this.authenticator = authenticator;
    }

    Permission check(@Nullable String name, Command command, boolean isTried) {
        CommandSpec spec = nodeCommands.apply(command);
        spec = spec == null ? state.machine().commands().spec(command) : spec;
        if (spec == null) {
            return Permission.UNKNOWN_COMMAND;
        }
        if (name == null || spec.flags().contains("no_auth")) {
            return Permission.GRANTED;
        }
        AclUser user = state.users().get(name);
        // A deleted user is treated as a new user, who has no permissions.
        AclDenial denial = (user == null ? AclUser.NEW : user).check(spec, command);
        if (denial == null) {
            return Permission.GRANTED;
        }
        if (isTried) {
            authenticator.recordScriptDenial(denial, name);
        }
        return switch (denial.reason()) {
            case COMMAND, AUTH -> Permission.COMMAND_DENIED;
            case KEY -> Permission.KEY_DENIED;
            case CHANNEL -> Permission.CHANNEL_DENIED;
        };
    }
}
