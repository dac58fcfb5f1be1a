package dev.huck.raft.api.admin;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * The status that a cluster member reports about itself.
 *
 * @param role the member's role
 * @param figures the member's counters and gauges, sorted by name, such as {@code term} and {@code applied_index};
 *     values that {@link dev.huck.raft.api.Node#metrics} also has use the same names. Members of other versions may send more or fewer
 *     values; the map is empty while some member supports only versions 1 and 2 of the peer protocol. Names that begin
 *     with {@code group.} describe the member's replicas of other {@link dev.huck.raft.api.Groups}, as of an earlier request
 */
public record MemberReport(Role role, Map<String, Long> figures) {
    /** Makes a sorted, immutable copy of the figures. */
    public MemberReport {
        figures = Collections.unmodifiableMap(new TreeMap<>(figures));
    }
}
