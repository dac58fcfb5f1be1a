package dev.huck.simulator.search;

import java.util.Arrays;

/**
 * One state of the whole cluster in the model checker: all nodes, the messages in flight, how much of each bound was
 * used, which node led each term, and which entries were committed.
 */
final class ModelCheckClusterState {
    /** The number of each node's state. */
    final int[] nodes;
    /** The numbers of the messages in flight, ascending and unique. */
    final int[] messages;
    /** The number of events of each limited kind, four bits each. */
    int used;
    /** The leader of each term, four bits each; 0 for none. */
    long leaders;
    /** The term of each committed entry, four bits each, starting with index 1. */
    long committed;
    /** The term of the leader that committed each entry, four bits each, starting with index 1. */
    long committedIn;
    /** The commit index at the start of each read, four bits each. */
    int readFloors;

    ModelCheckClusterState(int[] nodes, int[] messages) {
        this.nodes = nodes;
        this.messages = messages;
    }

    ModelCheckClusterState with(int node, int state, int[] newMessages) {
        int[] newNodes = nodes.clone();
        newNodes[node] = state;
        ModelCheckClusterState world = new ModelCheckClusterState(newNodes, newMessages);
        world.used = used;
        world.leaders = leaders;
        world.committed = committed;
        world.committedIn = committedIn;
        world.readFloors = readFloors;
        return world;
    }

    int used(BoundedEvent counted) {
        return (used >>> counted.shift) & 15;
    }

    void use(BoundedEvent counted) {
        used += 1 << counted.shift;
    }

    /** The kinds of events whose number is bounded in a search. */
    enum BoundedEvent {
        ENTRIES(0),
        CRASHES(4),
        REPEATS(8),
        CHANGES(12),
        TRANSFERS(16),
        READS(20);

        private final int shift;

        BoundedEvent(int shift) {
            this.shift = shift;
        }
    }

    static int nibble(long packed, long at) {
        return (int) (packed >>> (4 * at)) & 15;
    }

    int lastCommitted() {
        int last = 0;
        while (last < 15 && nibble(committed, last + 1) != 0) {
            last++;
        }
        return last;
    }

    void commit(long index, long term, long inTerm) {
        committed |= term << (4 * index);
        committedIn |= inTerm << (4 * index);
    }

    int[] without(int message) {
        int at = Arrays.binarySearch(messages, message);
        int[] left = new int[messages.length - 1];
        System.arraycopy(messages, 0, left, 0, at);
        System.arraycopy(messages, at + 1, left, at, left.length - at);
        return left;
    }

    /** Merges two sets of messages without duplicates, because repeated delivery is a separate event. */
    static int[] union(int[] some, int[] more) {
        if (more.length == 0) {
            return some;
        }
        int[] all = Arrays.copyOf(some, some.length + more.length);
        System.arraycopy(more, 0, all, some.length, more.length);
        Arrays.sort(all);
        int distinct = 1;
        for (int i = 1; i < all.length; i++) {
            if (all[i] != all[distinct - 1]) {
                all[distinct++] = all[i];
            }
        }
        return distinct == all.length ? all : Arrays.copyOf(all, distinct);
    }
}
