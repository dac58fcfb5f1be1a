package dev.huck.runtime.user;

import java.util.ArrayDeque;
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

    /**
     * One entry of {@code ACL LOG}: a denial, and how often it occurred.
     *
     * @param context where the command was denied: {@code toplevel}, {@code multi} or {@code lua}
     * @param object the denied command, key or channel; for a failed login, the command that attempted the login
     * @param client the description of the client at the first denial
     * @param created the time of the first denial, in milliseconds since the epoch
     * @param updated the time of the latest denial, in milliseconds since the epoch
     */
    public record AclLogEntry(
            long id,
            AclDenial.Reason reason,
            String context,
            String object,
            String user,
            String client,
            long created,
            long updated,
            long count) {

        AclLogEntry repeatedAt(long now) {
            return new AclLogEntry(id, reason, context, object, user, client, created, now, count + 1);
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
                newestFirst.remove(event);
                newestFirst.addFirst(event.repeatedAt(nowMillis));
                return;
            }
        }
        newestFirst.addFirst(
                new AclLogEntry(nextId++, reason, context, what, who, client.get(), nowMillis, nowMillis, 1));
        if (newestFirst.size() > MAX_ENTRIES) {
            newestFirst.removeLast();
        }
    }

    private static String truncate(String text) {
        return text.length() <= MAX_TEXT_LENGTH ? text : text.substring(0, MAX_TEXT_LENGTH);
    }

    /** Returns the newest entries, newest first. */
    public synchronized List<AclLogEntry> newest(long maxCount) {
        return newestFirst.stream().limit(Math.max(0, maxCount)).toList();
    }

    /** Removes all entries. */
    public synchronized void clear() {
        newestFirst.clear();
    }
}
