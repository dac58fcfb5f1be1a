package dev.huck.example.clone.store;

import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.MemorySharing.Grant;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What the nodes of a group's replicas allow the group, which keeps within the least of each limit. A node that has only this
 * group makes no grant.
 *
 * @param byNode the grants by the id of their node
 */
public record MemoryGrants(SortedMap<String, Grant> byNode) {
    public static final MemoryGrants NONE = new MemoryGrants(new TreeMap<>());

    private static final Pattern GRANT = Pattern.compile("(\\d{1,18}) (\\d{1,18}) (true|false) (\\d{1,19}) (\\S*)");

    public MemoryGrants {
        byNode = Collections.unmodifiableSortedMap(new TreeMap<>(byNode));
    }

    /** Returns a copy in which a node's grant is replaced, or revoked for null. */
    public MemoryGrants with(String node, @Nullable Grant grant) {
        SortedMap<String, Grant> changed = new TreeMap<>(byNode);
        changed.compute(node, (id, before) -> grant);
        return new MemoryGrants(changed);
    }

    public boolean isEmpty() {
        return byNode.isEmpty();
    }

    /** Returns the size that the data can reach if no other group grows. */
    long heapLimit() {
        return least(Grant::heapLimit);
    }

    /** Returns the size that the data can reach whatever the other groups do. */
    long reserved() {
        return least(Grant::reserved);
    }

    /** Returns the shard's part of {@code maxmemory}. Grants for other settings are outdated, and do not count. */
    long maxMemory(String evictionSettings) {
        return least(grant -> grant.evictionSettings().equals(evictionSettings) ? grant.maxMemory() : 0);
    }

    boolean isHeapFull() {
        return byNode.values().stream().anyMatch(Grant::isHeapFull);
    }

    private long least(ToLongFunction<Grant> limit) {
        long least = Long.MAX_VALUE;
        for (Grant grant : byNode.values()) {
            long bytes = limit.applyAsLong(grant);
            least = bytes == 0 ? least : Math.min(least, bytes);
        }
        return least;
    }

    public static String format(Grant grant) {
        return grant.heapLimit() + " " + grant.reserved() + " " + grant.isHeapFull() + " " + grant.maxMemory() + " "
                + grant.evictionSettings();
    }

    /** Parses the result of {@link #format}. */
    public static Grant parseGrant(String text) {
        Matcher fields = GRANT.matcher(text);
        if (!fields.matches() || Long.parseUnsignedLong(fields.group(4)) < 0) {
            throw CommandException.syntax();
        }
        return new Grant(
                Long.parseLong(fields.group(1)),
                Long.parseLong(fields.group(2)),
                Boolean.parseBoolean(fields.group(3)),
                Long.parseLong(fields.group(4)),
                fields.group(5));
    }

    /** Parses the result of {@link #toString}. */
    static MemoryGrants parse(String text) {
        SortedMap<String, Grant> grants = new TreeMap<>();
        text.lines().forEach(line -> {
            int end = line.lastIndexOf('=');
            grants.put(line.substring(0, Math.max(0, end)), parseGrant(line.substring(end + 1)));
        });
        return new MemoryGrants(grants);
    }

    @Override
    public String toString() {
        return byNode.entrySet().stream()
                .map(grant -> grant.getKey() + "=" + format(grant.getValue()))
                .collect(Collectors.joining("\n"));
    }
}
