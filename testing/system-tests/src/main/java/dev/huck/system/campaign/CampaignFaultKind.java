package dev.huck.system.campaign;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/** The kinds of faults that {@code huck-campaign} injects into a cluster. */
enum CampaignFaultKind {
    KILL_LEADER("kill -9 of the leader"),
    KILL_FOLLOWER("kill -9 of a follower"),
    KILL_MINORITY("kill -9 of the largest minority of the nodes at once, including the leader"),
    KILL_ALL("kill -9 of all nodes, one right after the other"),
    PAUSE_LEADER("SIGSTOP of the leader for longer than an election takes, then SIGCONT"),
    PAUSE_FOLLOWERS("SIGSTOP and SIGCONT of as many followers as form the largest minority"),
    PAUSE_MAJORITY("SIGSTOP of all followers while clients only read; the leader must answer no read"),
    ISOLATE_LEADER("the leader is partitioned from the other nodes, but not from clients"),
    KILL_ISOLATED_LEADER("the leader is partitioned, killed, and restarted with its unreplicated entries"),
    HALVES("a minority, with or without the leader, is partitioned from the majority"),
    BRIDGE("two halves that do not reach each other, and one node that reaches both"),
    ADD("a node joins, then another one leaves"),
    REPLACE("a node is replaced by a new one, in one step"),
    DEMOTE("a voter is demoted to learner and promoted again"),
    KILL_DURING_REPLACE("kill -9 of the leader while a node is being replaced"),

    // Only a mix has the faults from here on.
    WRONG_CLOCK("one node's wall clock is ahead or behind, by a second to years, sometimes across a restart"),
    CUT_PAIR("two nodes do not reach each other"),
    LOSE_LARGE_PACKETS("the link between two nodes loses all packets of a kilobyte or more"),
    STALL_PEER("SIGSTOP of a node while many megabytes are written"),
    STALL_FOLLOWER("SIGSTOP of Redis, follow or the standby while many megabytes are written"),
    STALL_LOG("nobody reads a node's standard error while another node stops"),
    LOSE_DISK("a node returns with an empty directory and --readmit"),
    MOVE_SHARDS("replicas of shards move between the nodes"),
    LARGE_TRANSACTION("a short transaction stores a large sorted set many times"),
    RESTART("SIGTERM of a node as soon as RAFT CANSTOP allows it");

    private final String description;

    CampaignFaultKind(String description) {
        this.description = description;
    }

    String description() {
        return description;
    }

    String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    boolean needsMix() {
        return compareTo(WRONG_CLOCK) >= 0;
    }

    boolean isPartition() {
        return this == ISOLATE_LEADER
                || this == KILL_ISOLATED_LEADER
                || this == HALVES
                || this == BRIDGE
                || this == CUT_PAIR
                || this == LOSE_LARGE_PACKETS;
    }

    /** Whether this fault removes a node, which a cluster refuses while the node has replicas. */
    boolean removesNode() {
        return this == ADD || this == REPLACE || this == KILL_DURING_REPLACE;
    }

    /** Whether this fault may take several nodes away, and so the majority of a group that is not on all nodes. */
    boolean affectsLargestMinority() {
        return this == KILL_MINORITY || this == PAUSE_FOLLOWERS || this == HALVES || this == BRIDGE;
    }

    /** Whether this fault kills the leader so that the time until the next acknowledged write is the failover time. */
    boolean measuresFailover() {
        return this == KILL_LEADER || this == KILL_MINORITY;
    }

    /** Parses a comma-separated list of fault names, or {@code all}. */
    static Set<CampaignFaultKind> parse(String list) {
        if (list.equals("all")) {
            return EnumSet.allOf(CampaignFaultKind.class);
        }
        Set<CampaignFaultKind> kinds = EnumSet.noneOf(CampaignFaultKind.class);
        for (String label : list.split(",")) {
            kinds.add(Arrays.stream(values())
                    .filter(kind -> kind.label().equals(label.trim()))
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException(
                            "there is no fault '" + label + "': there are all, " + labels(List.of(values())))));
        }
        return kinds;
    }

    static String labels(Iterable<CampaignFaultKind> kinds) {
        return java.util.stream.StreamSupport.stream(kinds.spliterator(), false)
                .map(CampaignFaultKind::label)
                .collect(Collectors.joining(","));
    }
}
