package dev.huck.raft.core.commands;

import dev.huck.raft.api.Reply;
import dev.huck.raft.core.users.AccessLog;
import dev.huck.raft.core.users.User;
import dev.huck.raft.core.users.Words;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** Writes the structured replies of {@code ACL GETUSER}, {@code ACL LIST} and {@code ACL LOG}, with Redis's fields. */
final class AclReplies {
    private AclReplies() {}

    static void user(@Nullable User user, Reply reply) {
        if (user == null) {
            reply.nil();
            return;
        }
        reply.map(6);
        reply.text("flags");
        reply.set(user.flags().size());
        user.flags().forEach(reply::text);
        reply.text("passwords");
        reply.array(user.passwords().size());
        user.passwords().forEach(reply::text);
        List<List<String>> rights = user.rights();
        rights(rights.get(0), reply);
        reply.text("selectors");
        reply.array(rights.size() - 1);
        for (List<String> selector : rights.subList(1, rights.size())) {
            reply.map(3);
            rights(selector, reply);
        }
    }

    private static void rights(List<String> rights, Reply reply) {
        List<String> titles = List.of("commands", "keys", "channels");
        for (int i = 0; i < titles.size(); i++) {
            reply.text(titles.get(i));
            reply.bulk(Words.bytes(rights.get(i)));
        }
    }

    static void list(SortedMap<String, User> users, Reply reply) {
        reply.array(users.size());
        users.forEach((name, user) -> reply.bulk(Words.bytes("user " + name + " " + user)));
    }

    /**
     * Writes the reply to {@code ACL LOG}.
     *
     * @param now the current time in milliseconds since the epoch
     */
    static void log(List<AccessLog.Event> events, long now, Reply reply) {
        reply.array(events.size());
        for (AccessLog.Event event : events) {
            reply.map(10);
            reply.text("count");
            reply.integer(event.count());
            reply.text("reason");
            reply.text(event.reason());
            reply.text("context");
            reply.text(event.context());
            reply.text("object");
            reply.bulk(Words.bytes(event.object()));
            reply.text("username");
            reply.bulk(Words.bytes(event.user()));
            reply.text("age-seconds");
            reply.decimal((now - event.updated()) / 1000.0);
            reply.text("client-info");
            reply.text(event.client());
            reply.text("entry-id");
            reply.integer(event.id());
            reply.text("timestamp-created");
            reply.integer(event.created());
            reply.text("timestamp-last-updated");
            reply.integer(event.updated());
        }
    }
}
