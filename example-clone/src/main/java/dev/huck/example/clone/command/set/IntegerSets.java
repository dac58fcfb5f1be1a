package dev.huck.example.clone.command.set;

import dev.huck.example.clone.store.CollectionFieldMap;
import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.ReadContext;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Puts small sets of integers into numeric order, in which Redis returns its intsets. Sets are stored in byte order, so
 * the members are sorted for each reply.
 */
public final class IntegerSets {
    /** The default of {@code set-max-intset-entries} in Redis. */
    private static final int MAX_MEMBERS = 512;

    private IntegerSets() {}

    /** Returns the members in numeric order, or null unless the set is small and has only integers. */
    public static @Nullable List<byte[]> members(ReadContext context, CollectionFieldMap set) {
        if (set.size() > MAX_MEMBERS || CommandVersionGate.isBeforeRedis74(context)) {
            return null;
        }
        List<byte[]> members = new ArrayList<>();
        set.visit(
                SetCommands.NOTHING,
                (member, marked, bytes, offset, length) -> isInteger(member) && members.add(member));
        return members.size() == set.size() ? sorted(members) : null;
    }

    /** Returns the members in numeric order if they are few and all integers, and otherwise in the given order. */
    public static List<byte[]> inReplyOrder(ReadContext context, Collection<byte[]> members) {
        boolean isIntegerSet = members.size() <= MAX_MEMBERS
                && !CommandVersionGate.isBeforeRedis74(context)
                && members.stream().allMatch(IntegerSets::isInteger);
        return isIntegerSet ? sorted(members) : List.copyOf(members);
    }

    private static List<byte[]> sorted(Collection<byte[]> integers) {
        return integers.stream()
                .sorted(Comparator.comparingLong(member -> Command.parseInteger(member, 0, member.length)))
                .toList();
    }

    private static boolean isInteger(byte[] member) {
        try {
            Command.parseInteger(member, 0, member.length);
            return true;
        } catch (CommandException e) {
            return false;
        }
    }
}
