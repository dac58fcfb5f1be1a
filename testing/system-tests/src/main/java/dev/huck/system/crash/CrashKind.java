package dev.huck.system.crash;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** The kinds of crashes and disk faults that {@code huck-crash} injects. */
enum CrashKind {
    POWER_ALL(3, "all nodes lose power at once"),
    POWER_MINORITY(5, "the largest minority of the nodes loses power, including the leader"),
    POWER_ONE(3, "a random node loses power"),
    KILL(3, "kill -9 of all nodes, while they write, take snapshots and compact their logs"),
    KILL_STORE(0, "kill -9 of a process that appends to a log store, truncates, compacts and resets it; needs no root"),
    SYNC_FAILURE(
            3,
            "the n-th sync of a node fails: in cycle 3n-2 counted from its start, in 3n-1 that of an append, in 3n any of its"
                    + " log from some moment on; the node must exit, and then loses power; with --nodes 1 no replica can hide a loss"),
    FULL_DISK(3, "a node's disk is full; the node must exit"),
    STALL(3, "a node's disk is frozen for longer than an election takes"),
    REOPEN(0, "a log of a million entries is opened by a process that is then killed; needs no root");

    private final int nodes;
    private final String description;

    CrashKind(int nodes, String description) {
        this.nodes = nodes;
        this.description = description;
    }

    /** Returns the default number of nodes; 0 if this kind tests only a log store. */
    int nodes() {
        return nodes;
    }

    boolean hasNodes() {
        return nodes > 0;
    }

    String description() {
        return description;
    }

    String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Parses a comma-separated list of campaign names. */
    static List<CrashKind> parse(String list) {
        List<CrashKind> kinds = new ArrayList<>();
        for (String label : list.split(",")) {
            kinds.add(Arrays.stream(values())
                    .filter(kind -> kind.label().equals(label))
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException("there is no campaign '" + label
                            + "': there are "
                            + Arrays.stream(values()).map(CrashKind::label).collect(Collectors.joining(", ")))));
        }
        if (kinds.size() > 1 && !kinds.stream().allMatch(CrashKind::hasNodes)) {
            throw new IllegalArgumentException("only campaigns with nodes can be combined: " + list);
        }
        return kinds;
    }
}
