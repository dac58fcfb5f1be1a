package dev.huck.coordination.http;

import dev.huck.coordination.feature.PathArgument;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Result;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Finds the direct children of a path with {@code LS}, and skips large subtrees. {@code KEY GET … CHILDREN} would not
 * tell which values have children of their own, and would need the right to read values.
 */
final class ChildLister {
    private final Client client;
    private final String parent;
    private final String cursor;
    private final int count;
    private final Map<String, Child> children = new LinkedHashMap<>();

    record Child(String path, boolean hasChildren) {}

    private ChildLister(Client client, String parent, String cursor, int count) {
        this.client = client;
        this.parent = parent;
        this.cursor = cursor;
        this.count = count;
    }

    /**
     * Lists at least {@code count} children, or all that are left. If more are left, the last one may have children
     * that were not seen.
     *
     * @param cursor the child after which the list begins; empty for none
     */
    static CompletionStage<List<Child>> list(Client client, String parent, String cursor, int count) {
        return new ChildLister(client, parent, cursor, count).readAfter(cursor);
    }

    private CompletionStage<List<Child>> readAfter(String after) {
        CompletionStage<Result> listed = after.isEmpty()
                ? client.send("ls", parent, "count", count)
                : client.send("ls", parent, "count", count, "after", after);
        return listed.thenCompose(reply -> {
            Set<String> paths = TableCells.fields(reply).keySet();
            String last = "";
            for (String path : paths) {
                String child = childAbove(path);
                if (!child.equals(cursor)) {
                    children.put(child, new Child(child, !child.equals(path)));
                }
                last = path;
            }
            return paths.size() < count || children.size() >= count
                    ? CompletableFuture.completedFuture(List.copyOf(children.values()))
                    : readAfter(skipSubtree(last));
        });
    }

    /** Returns the child of the parent that is, or contains, a path. */
    private String childAbove(String path) {
        int end = path.indexOf('/', parent.length() + 1);
        return end < 0 ? path : path.substring(0, end);
    }

    /** Returns a path near the end of the child's subtree, once that child is known to have children. */
    private String skipSubtree(String last) {
        String child = childAbove(last);
        String end = child + "/" + Character.MAX_VALUE;
        boolean isValid = end.getBytes(StandardCharsets.UTF_8).length <= PathArgument.MAX_PATH_BYTES;
        return !child.equals(last) && isValid && end.compareTo(last) > 0 ? end : last;
    }
}
