package dev.huck.runtime.pubsub.state;

import dev.huck.common.Glob;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.entry.SessionTag;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The replicated numbers of pub/sub subscribers on each member, so that {@code PUBLISH} and {@code PUBSUB} reply the
 * same on every node. State machine thread only.
 *
 * <p>A member's counts change by compare-and-set of their revision, which is 0 at first. So an update that was given up
 * as lost can't overwrite a later update.
 */
public final class SubscriberCountTable implements SubscriberCounts {
    /** The first byte of the table in a snapshot. */
    public static final byte FORMAT = 4;

    private static final int MIN_PROTOCOL = 4;
    private static final int FIRST_COUNT_ARGUMENT = 5;

    /** The revision and the positive subscriber counts of one member. */
    public record MemberCounts(long revision, Map<SubscriptionKey, Integer> counts) {}

    private static final MemberCounts NO_COUNTS = new MemberCounts(0, Map.of());

    /** The counts by store id. */
    private final Map<Long, MemberCounts> byMember = new TreeMap<>();

    private final Map<SubscriptionKey, Integer> totals = new HashMap<>();
    private final Map<ByteBuffer, Glob> patterns = new HashMap<>();
    /** The store ids of all members; empty while a member does not support this table. */
    private Set<Long> members = Set.of();

    private long changeCount;

    /** Returns the internal command that sets some counts of a member, if the member still has the expected revision. */
    public static Command update(long member, long expected, long revision, Map<SubscriptionKey, Integer> counts) {
        List<Object> words = new ArrayList<>(List.of("subscribers", "set", member, expected, revision));
        counts.forEach((key, count) -> words.addAll(List.of(key.type().subscribed, key.nameBytes(), count)));
        return Command.of(SessionTag.ENGINE, words.toArray());
    }

    /** Returns the internal command that removes all counts of a member, if the member still has the expected revision. */
    public static Command clear(long member, long expected, long revision) {
        return Command.of(SessionTag.ENGINE, "subscribers", "clear", member, expected, revision);
    }

    /** Whether an internal command was built by {@link #update} or {@link #clear}. */
    public static boolean isChange(Command command) {
        return command.count() >= FIRST_COUNT_ARGUMENT && command.is(0, "subscribers");
    }

    /** Applies a command of {@link #update} or {@link #clear}, and returns whether the command took effect. */
    public boolean apply(Command change) {
        long member = change.integer(2);
        if (!isCounted(member) || of(member).revision() != change.integer(3)) {
            return false;
        }
        if (change.is(1, "clear")) {
            remove(member);
        }
        Map<SubscriptionKey, Integer> counts =
                byMember.containsKey(member) ? of(member).counts() : new HashMap<>();
        byMember.put(member, new MemberCounts(change.integer(4), counts));
        changeCount++;
        for (int i = FIRST_COUNT_ARGUMENT; i < change.count(); i += 3) {
            SubscriptionType type = SubscriptionType.of(change.string(i));
            if (type == null) {
                throw CommandException.syntax();
            }
            set(counts, new SubscriptionKey(type, ByteBuffer.wrap(change.bytes(i + 1))), (int) change.integer(i + 2));
        }
        return true;
    }

    private void set(Map<SubscriptionKey, Integer> counts, SubscriptionKey key, int count) {
        Integer before = count == 0 ? counts.remove(key) : counts.put(key, count);
        addToTotal(key, count - (before == null ? 0 : before));
    }

    private void addToTotal(SubscriptionKey key, int difference) {
        int total = totals.getOrDefault(key, 0) + difference;
        if (total == 0) {
            totals.remove(key);
        } else {
            totals.put(key, total);
        }
        if (key.type() == SubscriptionType.PATTERN && total == 0) {
            patterns.remove(key.name());
        } else if (key.type() == SubscriptionType.PATTERN) {
            patterns.computeIfAbsent(key.name(), name -> new Glob(key.nameBytes()));
        }
    }

    private void remove(long member) {
        of(member).counts().forEach((key, count) -> addToTotal(key, -count));
        byMember.remove(member);
    }

    /** Removes the counts of former members, and all counts if a member does not support this table. */
    public void onConfiguration(Configuration configuration) {
        members = configuration.protocol() < MIN_PROTOCOL
                ? Set.of()
                : configuration.members().stream().map(Member::storeId).collect(Collectors.toSet());
        byMember.keySet().stream().filter(each -> !isCounted(each)).toList().forEach(this::remove);
        changeCount++;
    }

    /** Whether all members support this table. If not, each node counts only its own subscribers. */
    public boolean isEnabled() {
        return !members.isEmpty();
    }

    /** Whether the table accepts the counts of the node with this store id. */
    public boolean isCounted(long store) {
        return members.contains(store);
    }

    /** Returns a member's counts, which the caller must not modify. */
    public MemberCounts of(long member) {
        return byMember.getOrDefault(member, NO_COUNTS);
    }

    /** Whether no member has a subscriber. */
    public boolean isEmpty() {
        return totals.isEmpty();
    }

    /** Returns the store ids of the members that have subscribers. */
    public List<Long> membersWithSubscribers() {
        return byMember.keySet().stream()
                .filter(member -> !of(member).counts().isEmpty())
                .toList();
    }

    /** Returns a number that rises with every change of this object. The number is not replicated. */
    public long changeCount() {
        return changeCount;
    }

    /** Returns how many subscriptions in the cluster match a message, including those to patterns. */
    public int receivers(byte[] channel, boolean isSharded) {
        if (isSharded) {
            return subscribers(SubscriptionType.SHARD, ByteBuffer.wrap(channel));
        }
        int count = subscribers(SubscriptionType.CHANNEL, ByteBuffer.wrap(channel));
        for (Map.Entry<ByteBuffer, Glob> pattern : patterns.entrySet()) {
            count += pattern.getValue().matches(channel) ? subscribers(SubscriptionType.PATTERN, pattern.getKey()) : 0;
        }
        return count;
    }

    @Override
    public int subscribers(SubscriptionType kind, ByteBuffer name) {
        return totals.getOrDefault(new SubscriptionKey(kind, name), 0);
    }

    @Override
    public Collection<ByteBuffer> names(SubscriptionType kind) {
        return totals.keySet().stream()
                .filter(key -> key.type() == kind)
                .map(SubscriptionKey::name)
                .toList();
    }

    /** Returns a copy of the counts by store id, for a snapshot. */
    public Map<Long, MemberCounts> capture() {
        Map<Long, MemberCounts> copy = new TreeMap<>();
        byMember.forEach((member, own) -> copy.put(member, new MemberCounts(own.revision, new HashMap<>(own.counts))));
        return copy;
    }

    /** Writes captured counts. Without any, nothing is written, so that older builds can read the snapshot. */
    public static void write(Map<Long, MemberCounts> captured, DataOutput out) throws IOException {
        if (captured.isEmpty()) {
            return;
        }
        out.writeByte(FORMAT);
        out.writeInt(captured.size());
        for (Map.Entry<Long, MemberCounts> member : captured.entrySet()) {
            out.writeLong(member.getKey());
            out.writeLong(member.getValue().revision);
            out.writeInt(member.getValue().counts.size());
            for (Map.Entry<SubscriptionKey, Integer> each : new TreeMap<>(member.getValue().counts).entrySet()) {
                byte[] name = each.getKey().nameBytes();
                out.writeUTF(each.getKey().type().subscribed);
                out.writeInt(name.length);
                out.write(name);
                out.writeInt(each.getValue());
            }
        }
    }

    /** Reads what {@link #write} has written after the format byte. */
    public static SubscriberCountTable read(DataInput in) throws IOException {
        SubscriberCountTable table = new SubscriberCountTable();
        for (int membersLeft = in.readInt(); membersLeft > 0; membersLeft--) {
            Map<SubscriptionKey, Integer> counts = new HashMap<>();
            table.byMember.put(in.readLong(), new MemberCounts(in.readLong(), counts));
            for (int left = in.readInt(); left > 0; left--) {
                SubscriptionType type = SubscriptionType.of(in.readUTF());
                int length = in.readInt();
                if (type == null || length < 0) {
                    throw new IOException("the snapshot has an invalid subscriber count");
                }
                byte[] name = new byte[length];
                in.readFully(name);
                table.set(counts, new SubscriptionKey(type, ByteBuffer.wrap(name)), in.readInt());
            }
        }
        return table;
    }
}
