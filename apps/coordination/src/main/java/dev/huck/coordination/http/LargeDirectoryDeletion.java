package dev.huck.coordination.http;

import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Deletes a directory that is too large for one command. It lists a page of descendants and deletes them, until the
 * rest fits into one command. The commands of other clients run in between.
 */
final class LargeDirectoryDeletion {
    private static final int PATHS_PER_PAGE = 1_000;

    private final Client client;
    private final String directory;
    private final CompletableFuture<Answer> outcome = new CompletableFuture<>();
    private volatile boolean hasDeleted;

    private LargeDirectoryDeletion(Client client, String directory) {
        this.client = client;
        this.directory = directory;
    }

    /** Whether {@code KEY DELETE} was refused because of the directory's size. */
    static boolean isNeeded(Answer answer) {
        return isError(answer.result(), "TOOLARGE ");
    }

    /** Returns the answer to the final {@code KEY DELETE}, or the first error. */
    static CompletionStage<Answer> run(Client client, String directory) {
        LargeDirectoryDeletion deletion = new LargeDirectoryDeletion(client, directory);
        deletion.deleteNextPage();
        return deletion.outcome;
    }

    private void deleteNextPage() {
        // A stale list would name paths that are already deleted.
        client.send(Consistency.HIGH, Command.of("ls", directory, "count", PATHS_PER_PAGE))
                .thenCompose(this::deleteListed)
                .whenComplete((result, failure) -> {
                    if (failure != null) {
                        outcome.completeExceptionally(failure);
                    } else if (result.isError()) {
                        finish(result);
                    } else if (!outcome.isDone()) {
                        deleteNextPage();
                    }
                });
    }

    /** Returns the first error, or else any successful reply. */
    private CompletionStage<Result> deleteListed(Result listed) {
        if (isFailure(listed)) {
            return CompletableFuture.completedFuture(listed);
        }
        List<String> paths = paths(listed);
        if (paths.size() < PATHS_PER_PAGE) {
            return client.send("key", "delete", directory).thenApply(result -> {
                finish(result);
                return result;
            });
        }
        CompletionStage<Result> all = CompletableFuture.completedFuture(listed);
        for (String path : completeSubtrees(paths)) {
            all = all.thenCombine(client.send("delete", path), (earlier, result) -> {
                if (!result.isError()) {
                    hasDeleted = true;
                }
                return !earlier.isError() && isFailure(result) ? result : earlier;
            });
        }
        return all;
    }

    private static List<String> paths(Result listed) {
        List<String> paths = new ArrayList<>();
        if (listed instanceof Result.Array pathsAndVersions) {
            for (int i = 0; i < pathsAndVersions.elements().size(); i += 2) {
                paths.add(pathsAndVersions.elements().get(i).asString());
            }
        }
        return paths;
    }

    /**
     * Returns the roots of the subtrees that a page lists completely, which are therefore small enough for one command.
     * Only the last path and its ancestors may continue on the next page. A path has at most 512 ancestors, so a full
     * page always has a complete subtree.
     */
    private static List<String> completeSubtrees(List<String> paths) {
        String last = paths.get(paths.size() - 1) + "/";
        List<String> roots = new ArrayList<>();
        for (String path : paths) {
            boolean isCovered = !roots.isEmpty() && path.startsWith(roots.get(roots.size() - 1) + "/");
            if (!isCovered && !last.startsWith(path + "/")) {
                roots.add(path);
            }
        }
        return roots;
    }

    /** A refusal promises that nothing has changed, so an error after the first deletion becomes {@code UNKNOWN}. */
    private void finish(Result result) {
        outcome.complete(Answer.of(
                hasDeleted && result instanceof Result.Error error
                        ? new Result.Error("UNKNOWN only a part of " + directory
                                + " was deleted; repeat the request. The cause: " + error.message())
                        : result));
    }

    /** A path that another client has deleted meanwhile is no failure. */
    private static boolean isFailure(Result result) {
        return result.isError() && !isError(result, "NOTFOUND ");
    }

    private static boolean isError(Result result, String prefix) {
        return result instanceof Result.Error error && error.message().startsWith(prefix);
    }
}
