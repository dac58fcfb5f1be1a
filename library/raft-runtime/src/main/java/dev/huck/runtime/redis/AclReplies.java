package dev.huck.runtime.redis;

import dev.huck.raft.api.Reply;
import dev.huck.runtime.user.AclLog;
import dev.huck.runtime.user.AclUser;
import dev.huck.runtime.user.Latin1Strings;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** Writes the structured replies of {@code ACL GETUSER}, {@code ACL LIST} and {@code ACL LOG}, with Redis's fields. */
final class AclReplies {
    private AclReplies() {}

    static void user(@Nullable AclUser user, Reply reply) {
        if (user == null) {
            reply.nil();
            return;
        }
        List<List<String>> permissions = user.permissions();
        reply.map(3 + permissions.get(0).size());
        reply.text("flags");
        reply.set(user.flags().size());
        user.flags().forEach(reply::text);
        reply.text("passwords");
        reply.value(user.passwords());
        permissions(permissions.get(0), reply);
        reply.text("selectors");
        reply.array(permissions.size() - 1);
        for (List<String> selector : permissions.subList(1, permissions.size())) {
            reply.map(selector.size());
            permissions(selector, reply);
        }
    }

    private static void permissions(List<String> permissions, Reply reply) {
        List<String> titles = List.of("commands", "keys", "channels", "groups");
        for (int i = 0; i < permissions.size(); i++) {
            reply.text(titles.get(i));
            reply.bulk(Latin1Strings.bytes(permissions.get(i)));
        }
    }

    static void list(SortedMap<String, AclUser> users, Reply reply) {
        reply.array(users.size());
        users.forEach((name, user) -> reply.bulk(Latin1Strings.bytes("user " + name + " " + user)));
    }

    /**
     * Writes the reply to {@code ACL LOG}.
     *
     * @param now the current time in milliseconds since the epoch
     */
    static void log(List<AclLog.AclLogEntry> events, long now, Reply reply) {
        reply.array(events.size());
        for (AclLog.AclLogEntry event : events) {
            Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("count", event.count());
            fields.put("reason", event.reason().logName());
            fields.put("context", event.context());
            fields.put("object", Latin1Strings.bytes(event.object()));
            fields.put("username", Latin1Strings.bytes(event.user()));
            fields.put("age-seconds", (now - event.updated()) / 1000.0);
            fields.put("client-info", event.client());
            fields.put("entry-id", event.id());
            fields.put("timestamp-created", event.created());
            fields.put("timestamp-last-updated", event.updated());
            reply.value(fields);
        }
    }
}
