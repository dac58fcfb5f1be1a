package dev.huck.coordination.watch;

import java.util.HashMap;
import java.util.Map;

/**
 * For each command that made several changes, finds the last of them that the subscribers of a key or subtree receive.
 * {@code CHANGES} computes this for one subscriber; this class computes it for all subscribers that share one reply
 * about the whole tree.
 */
final class LastTreeChangePerCommand {
    /** Means that the reply to {@code CHANGES} ends before the last change of the command. */
    static final long UNKNOWN = -1;

    /**
     * @param command identifies the command, by the number of its last change in the whole tree
     */
    private record Scope(long command, String key, boolean isSubtree) {}

    private final Map<Scope, Long> lastChanges = new HashMap<>();
    private final long until;

    LastTreeChangePerCommand(TreeChangesReply window) {
        until = window.until();
        long several = 0;
        for (ReplyFields event : window.events()) {
            long id = event.number("id");
            long command = event.number("last");
            if (id < command || command == several) {
                several = command;
                add(command, event.text("key"), id);
            }
        }
    }

    private void add(long command, String key, long id) {
        lastChanges.put(new Scope(command, key, false), id);
        lastChanges.put(new Scope(command, "/", true), id);
        for (String path = key; !path.equals("/"); path = TreeChangeBroadcaster.parent(path)) {
            lastChanges.put(new Scope(command, path, true), id);
        }
    }

    /** Returns the last change of an event's command that is at this key or in this subtree, or {@link #UNKNOWN}. */
    long of(ReplyFields event, String key, boolean isSubtree) {
        long command = event.number("last");
        return command > until ? UNKNOWN : lastChanges.getOrDefault(new Scope(command, key, isSubtree), command);
    }
}
