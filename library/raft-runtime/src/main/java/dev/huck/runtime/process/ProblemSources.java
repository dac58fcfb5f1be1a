package dev.huck.runtime.process;

import dev.huck.raft.api.admin.NodeProblem;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The components that find a node's problems for its report to the other members. A new kind of problem needs only a
 * constant in {@link NodeProblem.Kind} and a call of {@link #add}: the status, the metrics, the page and the log follow.
 * Thread-safe.
 */
public final class ProblemSources {
    /** Finds problems. The thread that polls the members calls it a few times a second at most, and it must not block. */
    @FunctionalInterface
    public interface Source {
        /** @param self the id of this node */
        List<NodeProblem> find(String self);
    }

    private final List<Source> sources = new CopyOnWriteArrayList<>();
    private final Source all = this::find;

    /** The node's sources, if these are a replica's. */
    private @Nullable ProblemSources node;

    private volatile boolean isStarted;

    /** Lets the sources be asked from now on. They are added while their replica is still being constructed. */
    public void start() {
        isStarted = true;
    }

    /** Adds a source, which may also report problems of other nodes. */
    public void add(Source source) {
        sources.add(source);
    }

    /** @param describe gets this node's id, and returns the problem's description, or null while all is well */
    public void add(NodeProblem.Kind kind, Function<String, @Nullable String> describe) {
        add(self -> {
            String description = describe.apply(self);
            return description == null ? List.of() : List.of(new NodeProblem(kind, self, description));
        });
    }

    /** Returns the first problem of each kind and node, because all replicas of a node tend to find the same. */
    public List<NodeProblem> find(String self) {
        if (!isStarted) {
            return List.of();
        }
        List<NodeProblem> problems = new ArrayList<>();
        Set<Map.Entry<NodeProblem.Kind, String>> seen = new HashSet<>();
        for (Source source : sources) {
            for (NodeProblem problem : source.find(self)) {
                if (seen.add(Map.entry(problem.kind(), problem.node()))) {
                    problems.add(problem);
                }
            }
        }
        return problems;
    }

    /** Creates the sources of a replica of another group, which count for this node until they are detached. */
    ProblemSources forReplica() {
        ProblemSources replica = new ProblemSources();
        replica.node = this;
        add(replica.all);
        return replica;
    }

    void detach() {
        if (node != null) {
            node.sources.remove(all);
        }
    }
}
