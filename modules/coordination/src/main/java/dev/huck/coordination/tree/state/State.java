package dev.huck.coordination.tree.state;

import java.util.Comparator;
import org.pcollections.TreePSet;

/**
 * The tree at one moment. Immutable.
 *
 * @param root is always there
 * @param newest the id of the last change
 * @param items how many nodes have one
 * @param deadlines of items that do not stay, the next first
 */
public record State(Node root, long newest, long items, TreePSet<Deadline> deadlines) {

    /**
     * When an item is gone.
     *
     * @param nanos in replicated time, since the epoch
     * @param path of its node
     */
    record Deadline(long nanos, String path) {}

    private static final Comparator<Deadline> ORDER =
            Comparator.comparingLong(Deadline::nanos).thenComparing(Deadline::path);

    static final State EMPTY = new State(Node.EMPTY_ROOT, 0, 0, TreePSet.empty(ORDER));

    public long nextDeadline() {
        return deadlines.isEmpty() ? Item.STAYS : deadlines.first().nanos();
    }
}
