package dev.huck.example.clone.command.stream;

import dev.huck.raft.api.Command;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** How the deletion of a stream entry treats the consumer groups that still refer to the entry. */
enum ReferencePolicy {
    /** The entry is deleted, and stays pending in its groups. */
    KEEPREF,
    /** The entry is deleted, and is removed from the pending entries of all groups. */
    DELREF,
    /** The entry is deleted only if all groups have read and acknowledged it. */
    ACKED;

    static final String SYNTAX = "[KEEPREF|DELREF|ACKED]";
    private static final ReferencePolicy[] ALL = values();

    /** Returns the policy that an argument names, or null. */
    static @Nullable ReferencePolicy of(Command command, int at) {
        for (ReferencePolicy policy : ALL) {
            if (command.is(at, policy.name())) {
                return policy;
            }
        }
        return null;
    }

    /** Applies the policy to the groups of a stream, and returns whether the entry may be deleted. */
    boolean release(List<ConsumerGroup> groups, StreamId id) {
        if (this == DELREF) {
            groups.forEach(group -> group.acknowledge(id));
        }
        return this != ACKED
                || groups.stream().noneMatch(group -> id.isAfter(group.lastDelivered()) || group.pending(id) != null);
    }
}
