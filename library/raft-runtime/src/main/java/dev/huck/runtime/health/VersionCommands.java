package dev.huck.runtime.health;

import dev.huck.raft.api.Arity;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandRegistry;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.raft.api.admin.VersionStatus;
import dev.huck.runtime.connection.BuiltInCommandHandler;
import dev.huck.runtime.connection.GroupChannel;
import dev.huck.runtime.engine.ClusterHealthSource;
import dev.huck.runtime.user.AclUser;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** {@code RAFT VERSION}, which shows and raises the versions of the whole cluster, at any node. */
public final class VersionCommands {
    private VersionCommands() {}

    public static void declare(CommandRegistry.Builder<BuiltInCommandHandler> table) {
        table.container("raft|version", "Shows and raises the version in use.");
        table.add(
                CommandSpec.of("raft|version|status", Arity.arity(2), "loading", "stale")
                        .help("Returns the versions in use, those that all nodes support, and which nodes hold them."),
                VersionCommands::status);
        table.add(
                CommandSpec.of("raft|version|raise", Arity.arity(2), "admin", "audit")
                        .help("Ends the hold of --hold-version, so that the previous program can't return; answers when"
                                + " all groups use the new version."),
                (client, command) -> client.answerInOrder(
                        () -> health(client).raiseVersion().thenApply(done -> Reply::ok), command));
    }

    private static ClusterHealthSource health(GroupChannel client) {
        return client.context().group().health();
    }

    private static void status(GroupChannel client, Command command) {
        AclUser user = client.caller().userWithGroupRules();
        client.answerLater(
                () -> health(client).poll().thenApply(health -> reply -> describe(health.versions(), user, reply)),
                command);
    }

    /** @param user null if no group rule restricts the user */
    private static void describe(VersionStatus versions, @Nullable AclUser user, Reply reply) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("in-use", versions.inUse());
        fields.put("supported", versions.supported());
        fields.put("protocol-in-use", versions.protocolInUse());
        fields.put("protocol-supported", versions.protocolSupported());
        fields.put("held-by", versions.heldBy());
        fields.put(
                "groups-behind",
                versions.groupsBehind().stream()
                        .filter(group -> user == null || user.mayUseGroup(group))
                        .toList());
        reply.value(fields);
    }

    /** Returns the fields for {@code INFO} and {@code RAFT INFO}. They need no poll, so some are missing before the first. */
    public static Map<String, String> info(GroupChannel client, NodeStatus status) {
        Map<String, String> fields = new LinkedHashMap<>();
        fields.put("version_in_use", Integer.toString(status.configuration().machine()));
        VersionStatus versions = health(client).lastVersions();
        if (!versions.equals(VersionStatus.UNKNOWN)) {
            fields.put("version_supported", Integer.toString(versions.supported()));
            fields.put("version_held", versions.isHeld() ? "yes" : "no");
        }
        return fields;
    }
}
