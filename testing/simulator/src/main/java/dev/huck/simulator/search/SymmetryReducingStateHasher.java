package dev.huck.simulator.search;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Computes the same hash for all cluster states that differ only in the numbering of nodes, heartbeat rounds and
 * replication streams (symmetry reduction). The hashes have 64 bits: among ten million states, two collide with a
 * probability of about 10⁻⁵.
 */
final class SymmetryReducingStateHasher {
    /** Number of ranks that fit into a key, four bits each. */
    private static final int KEPT_RANKS = 13;

    private final NodeStateGraph nodes;
    private final List<int[]> orders = new ArrayList<>();
    private final HashedStateTokenRow[] rows = new HashedStateTokenRow[32];
    private final long[] signatures = new long[32];
    private final ExploredNodeState[] locals;
    private final long[] ranked = new long[1024];
    private int rankedCount;
    private final int[] slotOf = new int[17];
    private long hash;

    SymmetryReducingStateHasher(NodeStateGraph nodes, int count) {
        this.nodes = nodes;
        this.locals = new ExploredNodeState[count];
        permute(new int[count], 0, new boolean[count]);
    }

    private void permute(int[] order, int at, boolean[] taken) {
        if (at == order.length) {
            orders.add(order.clone());
            return;
        }
        for (int node = 0; node < order.length; node++) {
            if (!taken[node]) {
                taken[node] = true;
                order[at] = node;
                permute(order, at + 1, taken);
                taken[node] = false;
            }
        }
    }

    /** Returns the canonical hash of a cluster state. */
    long of(ModelCheckClusterState world) {
        int count = world.nodes.length;
        int all = count + world.messages.length;
        for (int i = 0; i < count; i++) {
            locals[i] = nodes.local(world.nodes[i]);
            rows[i] = locals[i].row;
        }
        for (int i = count; i < all; i++) {
            rows[i] = nodes.message(world.messages[i - count]).row();
        }
        rank(all);
        long least = Long.MAX_VALUE;
        for (int i = 0; i < orders.size(); i++) {
            if (isSorted(orders.get(i))) {
                least = Math.min(least, of(world, orders.get(i), i + 1, all));
            }
        }
        return least;
    }

    /**
     * Returns whether a permutation of the nodes has ascending symmetry hashes. Only such permutations are tried: there
     * is always at least one, and usually only one.
     */
    private boolean isSorted(int[] order) {
        for (int i = 1; i < order.length; i++) {
            if (locals[order[i - 1]].symmetryHash > locals[order[i]].symmetryHash) {
                return false;
            }
        }
        return true;
    }

    /**
     * Determines the ranks of all rounds and streams, and packs each row's ranks into a signature, which is 0 if the
     * ranks don't fit.
     */
    private void rank(int all) {
        rankedCount = 0;
        for (int i = 0; i < all; i++) {
            for (long token : rows[i].ranked) {
                ranked[rankedCount++] = token;
            }
        }
        Arrays.sort(ranked, 0, rankedCount);
        int distinct = 0;
        for (int i = 0; i < rankedCount; i++) {
            if (i == 0 || ranked[i] != ranked[distinct - 1]) {
                ranked[distinct++] = ranked[i];
            }
        }
        rankedCount = distinct;
        for (int i = 0; i < all; i++) {
            long signature = 1;
            boolean fits = rows[i].ranked.length <= KEPT_RANKS;
            for (long token : rows[i].ranked) {
                int rank = rank(token);
                fits &= rank < 16;
                signature = (signature << 4) | rank;
            }
            signatures[i] = fits ? signature : 0;
        }
    }

    /**
     * Returns the rank of a round among the rounds of the same term, or of a stream among the streams of the same peer
     * and term.
     */
    private int rank(long token) {
        int at = Arrays.binarySearch(ranked, 0, rankedCount, token);
        int first = at;
        while (first > 0 && isComparable(ranked[first - 1], token)) {
            first--;
        }
        return 1 + at - first;
    }

    private static boolean isComparable(long one, long other) {
        return ModelCheckStateTokens.kind(one) == ModelCheckStateTokens.kind(other)
                && ModelCheckStateTokens.subject(one) == ModelCheckStateTokens.subject(other)
                && (ModelCheckStateTokens.kind(one) == ModelCheckStateTokens.ROUND
                        || (ModelCheckStateTokens.value(one) >>> 24) == (ModelCheckStateTokens.value(other) >>> 24));
    }

    private long of(ModelCheckClusterState world, int[] order, int orderNumber, int all) {
        int count = order.length;
        for (int i = 0; i < count; i++) {
            slotOf[order[i] + 1] = i + 1;
        }
        long leaders = 0;
        for (int term = 0; term < 8; term++) {
            leaders = (leaders << 4) | slotOf[ModelCheckClusterState.nibble(world.leaders, term)];
        }
        long messages = 0;
        for (int i = count; i < all; i++) {
            messages += ModelCheckStateTokens.mix(of(i, orderNumber));
        }
        hash = world.used;
        mix(world.committed);
        mix(world.committedIn);
        mix(world.readFloors);
        mix(leaders);
        mix(messages);
        long sum = hash;
        for (int node : order) {
            sum = ModelCheckStateTokens.mix(sum * 31 + of(node, orderNumber));
        }
        return sum;
    }

    private long of(int row, int orderNumber) {
        if (signatures[row] == 0) {
            return compute(rows[row]);
        }
        long key = (signatures[row] << 7) | orderNumber;
        int place = rows[row].slot(key);
        if (rows[row].isCached(place)) {
            return rows[row].hash(place);
        }
        long computed = compute(rows[row]);
        rows[row].cache(key, computed);
        return computed;
    }

    private long compute(HashedStateTokenRow row) {
        hash = 7;
        tokens(row.tokens, 0, row.tokens.length);
        return hash;
    }

    private void mix(long value) {
        hash = (Long.rotateLeft(hash, 27) ^ value) * 0x9E3779B97F4A7C15L;
        hash ^= hash >>> 32;
    }

    private void tokens(long[] row, int from, int to) {
        for (int i = from; i < to; i++) {
            long token = row[i];
            switch (ModelCheckStateTokens.kind(token)) {
                case ModelCheckStateTokens.ID -> mix(16 + slotOf[(int) ModelCheckStateTokens.value(token)]);
                case ModelCheckStateTokens.ROUND, ModelCheckStateTokens.STREAM -> mix(rank(token));
                case ModelCheckStateTokens.PARTS -> i = parts(row, i);
                default -> mix(token);
            }
        }
    }

    /** Hashes the per-peer parts of a row. The parts have no order, so their hashes are added. */
    private int parts(long[] row, int at) {
        long outer = hash;
        long sum = ModelCheckStateTokens.value(row[at]);
        int i = at + 1;
        for (long left = ModelCheckStateTokens.value(row[at]); left > 0; left--) {
            int length = (int) ModelCheckStateTokens.value(row[i]);
            hash = 11;
            mix(slotOf[ModelCheckStateTokens.subject(row[i])]);
            tokens(row, i + 1, i + 1 + length);
            sum += ModelCheckStateTokens.mix(hash);
            i += 1 + length;
        }
        hash = outer;
        mix(sum);
        return i - 1;
    }
}
