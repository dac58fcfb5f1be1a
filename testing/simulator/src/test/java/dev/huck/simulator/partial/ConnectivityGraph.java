package dev.huck.simulator.partial;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.StringJoiner;

/**
 * Records which of a few nodes, numbered from 0, can reach each other. A link works in both directions or not at all.
 */
final class ConnectivityGraph {
    private final int nodes;
    private final boolean[][] linked;

    private ConnectivityGraph(int nodes) {
        this.nodes = nodes;
        this.linked = new boolean[nodes][nodes];
    }

    static ConnectivityGraph all(int nodes) {
        ConnectivityGraph links = new ConnectivityGraph(nodes);
        for (int i = 0; i < nodes; i++) {
            for (int j = 0; j < nodes; j++) {
                links.linked[i][j] = i != j;
            }
        }
        return links;
    }

    /** Parses links such as {@code 1-2 2-3}, in which nodes are numbered from 1. */
    static ConnectivityGraph of(int nodes, String pairs) {
        ConnectivityGraph links = new ConnectivityGraph(nodes);
        for (String pair : pairs.split(" ")) {
            links.link(pair.charAt(0) - '1', pair.charAt(2) - '1');
        }
        return links;
    }

    private void link(int one, int other) {
        linked[one][other] = true;
        linked[other][one] = true;
    }

    boolean reaches(int from, int to) {
        return linked[from][to];
    }

    /** Whether a node reaches a majority, including itself. */
    boolean isQuorumConnected(int node) {
        int reached = 1;
        for (int other = 0; other < nodes; other++) {
            reached += linked[node][other] ? 1 : 0;
        }
        return 2 * reached > nodes;
    }

    private boolean isConnected() {
        boolean[] seen = new boolean[nodes];
        visit(0, seen);
        for (boolean one : seen) {
            if (!one) {
                return false;
            }
        }
        return true;
    }

    private void visit(int node, boolean[] seen) {
        if (!seen[node]) {
            seen[node] = true;
            for (int other = 0; other < nodes; other++) {
                if (linked[node][other]) {
                    visit(other, seen);
                }
            }
        }
    }

    /** Returns all connected graphs of this many nodes, up to isomorphism. */
    static List<ConnectivityGraph> connected(int nodes) {
        int pairs = nodes * (nodes - 1) / 2;
        List<int[]> orders = new ArrayList<>();
        permute(new int[nodes], 0, orders);
        List<ConnectivityGraph> shapes = new ArrayList<>();
        for (int bits = 0; bits < 1 << pairs; bits++) {
            ConnectivityGraph links = ofBits(nodes, bits);
            if (links.isConnected() && links.isCanonical(bits, orders)) {
                shapes.add(links);
            }
        }
        return shapes;
    }

    private static ConnectivityGraph ofBits(int nodes, int bits) {
        ConnectivityGraph links = new ConnectivityGraph(nodes);
        int pair = 0;
        for (int i = 0; i < nodes; i++) {
            for (int j = i + 1; j < nodes; j++) {
                if (((bits >> pair++) & 1) == 1) {
                    links.link(i, j);
                }
            }
        }
        return links;
    }

    private boolean isCanonical(int bits, List<int[]> orders) {
        for (int[] order : orders) {
            int other = 0;
            int pair = 0;
            for (int i = 0; i < nodes; i++) {
                for (int j = i + 1; j < nodes; j++) {
                    other |= (linked[order[i]][order[j]] ? 1 : 0) << pair++;
                }
            }
            if (other < bits) {
                return false;
            }
        }
        return true;
    }

    private static void permute(int[] order, int at, List<int[]> into) {
        if (at == order.length) {
            into.add(order.clone());
            return;
        }
        for (int node = 0; node < order.length; node++) {
            int candidate = node;
            if (Arrays.stream(order, 0, at).noneMatch(taken -> taken == candidate)) {
                order[at] = node;
                permute(order, at + 1, into);
            }
        }
    }

    @Override
    public String toString() {
        StringJoiner text = new StringJoiner(" ");
        for (int i = 0; i < nodes; i++) {
            for (int j = i + 1; j < nodes; j++) {
                if (linked[i][j]) {
                    text.add((i + 1) + "-" + (j + 1));
                }
            }
        }
        return text.toString();
    }
}
