package dev.huck.runtime.user;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandSpec;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The groups that a command concerns, and in which a selector must therefore apply to allow the command.
 *
 * @param group the one group that the command concerns; null if there is none
 * @param needsAllGroups whether the command can affect every group
 */
public record AclScope(@Nullable String group, boolean needsAllGroups) {
    private static final AclScope NO_GROUP = new AclScope(null, false);
    private static final AclScope ALL_GROUPS = new AclScope(null, true);

    /** The commands, besides {@code CLIENT} and {@code COMMAND}, that a client needs before it has selected a group. */
    private static final Set<String> WITHOUT_GROUP = Set.of(
            "ping",
            "echo",
            "select",
            "time",
            "version",
            "raftleader",
            "raftpeers",
            "acl|whoami",
            "raft|read",
            "raft|health",
            "raft|canstop",
            "raft|version|status",
            "raft|group|list",
            "raft|group|names",
            "raft|group|status");

    /**
     * Returns the scope of a command.
     *
     * @param spec the command's specification; null if the state machine declares none
     * @param selected the group that has received the command; null if the user has only the selectors of that group
     */
    public static AclScope of(@Nullable CommandSpec spec, Command command, @Nullable String selected) {
        if (spec == null) {
            return new AclScope(selected, false);
        }
        if (spec.flags().contains("admin") || spec.categories().contains("@admin")) {
            return ALL_GROUPS;
        }
        if (spec.name().equals("raft|group|use") && command.count() == 3) {
            return new AclScope(Latin1Strings.of(command.bytes(2)), false);
        }
        boolean isAboutConnection = spec.categories().contains("@connection")
                && (command.name().equals("client") || command.name().equals("command"));
        return isAboutConnection || WITHOUT_GROUP.contains(spec.name()) ? NO_GROUP : new AclScope(selected, false);
    }
}
