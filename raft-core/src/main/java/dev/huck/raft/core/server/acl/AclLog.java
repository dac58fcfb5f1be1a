package dev.huck.raft.core.server.acl;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Supplier;

/** The commands and logins that this node has denied, for {@code ACL LOG}. Thread-safe. */
public final class AclLog {
    private static final int MAX_ENTRIES = 128;
    /** Equal denials within this time are counted in one entry. */
    private static final long GROUPING_WINDOW_MILLIS = 60_000;
    /** The maximum stored length of a key or name that a client has sent. Redis has no such limit. */
    private static final int MAX_TEXT_LENGTH = 256;

    private final Deque<AclLogEntry> newestFirst = new ArrayDeque<>();
    private long nextId;

    /** One entry of {@code ACL LOG}: a denial, and how often it occurred. */
    public static final class AclLogEntry {
        private final long id;
        private final AclDenial.Reason reason;
        private final String context;
        private final String object;
        private final String user;
        private final String client;
        private final long created;
        private long updated;
        private long count = 1;

        private AclLogEntry(
                long id, AclDenial.Reason reason, String context, String object, String user, String client, long now) {
            this.id = id;
            this.reason = reason;
            this.context = context;
            this.object = object;
            this.user = user;
            this.client = client;
            this.created = now;
            this.updated = now;
        }

        private AclLogEntry(AclLogEntry other) {
            this(other.id, other.reason, other.context, other.object, other.user, other.client, other.created);
            this.updated = other.updated;
            this.count = other.count;
        }

        public long id() {
            return id;
        }

        public String reason() {
            return reason.logName();
        }

        /** The context in which the command was denied: {@code toplevel}, {@code multi} or {@code lua}. */
        public String context() {
            return context;
        }

        /** The denied command, key or channel; for a failed login, the command that attempted the login. */
        public String object() {
            return object;
        }

        public String user() {
            return user;
        }

        /** The description of the client at the first denial. */
        public String client() {
            return client;
        }

        public long count() {
            return count;
        }

        /** The time of the first denial, in milliseconds since the epoch. */
        public long created() {
            return created;
        }

        /** The time of the latest denial, in milliseconds since the epoch. */
        public long updated() {
            return updated;
        }
    }

    synchronized void add(
            AclDenial.Reason reason,
            String context,
            String object,
            String user,
            Supplier<String> client,
            long nowMillis) {
        String what = truncate(object);
        String who = truncate(user);
        for (AclLogEntry event : newestFirst) {
            if (event.reason == reason
                    && event.context.equals(context)
                    && event.object.equals(what)
                    && event.user.equals(who)
                    && nowMillis - event.updated <= GROUPING_WINDOW_MILLIS) {
                event.count++;
                event.updated = nowMillis;
                newestFirst.remove(event);
                newestFirst.addFirst(event);
                return;
            }
        }
        newestFirst.addFirst(new AclLogEntry(nextId++, reason, context, what, who, client.get(), nowMillis));
        if (newestFirst.size() > MAX_ENTRIES) {
            newestFirst.removeLast();
        }
    }

    private static String truncate(String text) {
        return text.length() <= MAX_TEXT_LENGTH ? text : text.substring(0, MAX_TEXT_LENGTH);
    }

    /** Returns the newest entries, newest first. */
    public synchronized List<AclLogEntry> newest(long maxCount) {
        List<AclLogEntry> newest = new ArrayList<>();
        for (AclLogEntry event : newestFirst) {
            if (newest.size() < maxCount) {
                newest.add(new AclLogEntry(event));
            }
        }
        return newest;
    }

    /** Removes all entries. */
    public synchronized void clear() {
        newestFirst.clear();
    }
}
