package dev.huck.runtime.redis;

import dev.huck.raft.api.Arity;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandRegistry;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Reply;
import dev.huck.runtime.connection.BuiltInCommandHandler;
import dev.huck.runtime.connection.GroupChannel;
import dev.huck.runtime.disk.IoErrors;
import dev.huck.runtime.engine.ClusterAdmin;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.snapshot.file.SnapshotStore;
import dev.huck.runtime.snapshot.file.SnapshotStore.SnapshotInfo;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * {@code RAFT SNAPSHOT}: takes snapshots and returns them as backups. A snapshot id from a client is looked up among
 * the existing snapshots, and never becomes part of a file path.
 */
public final class SnapshotCommands {
    private final ClusterAdmin cluster;
    private final SnapshotStore files;
    private final NodeEnvironment environment;
    private final Path directory;
    private final long maxReadBytes;
    private final long startedSeconds;
    /** The number of {@code BGSAVE} commands whose snapshot has not ended. */
    private final AtomicInteger backgroundSaves = new AtomicInteger();
    /** The thread that reads snapshot files, created by the first command that needs it. */
    private @Nullable EventThread readerThread;

    public SnapshotCommands(
            ClusterAdmin cluster, SnapshotStore files, NodeEnvironment environment, Path directory, long maxReadBytes) {
        this.cluster = cluster;
        this.files = files;
        this.environment = environment;
        this.directory = directory;
        this.maxReadBytes = maxReadBytes;
        this.startedSeconds = environment.wallNanos() / 1_000_000_000L;
    }

    public void declare(CommandRegistry.Builder<BuiltInCommandHandler> table) {
        table.container("raft|snapshot", "Takes snapshots, and returns them as backups.");
        table.add(
                CommandSpec.of("raft|snapshot|now", Arity.arity(2), "admin", "audit")
                        .help("Takes a snapshot, unless the newest has all acknowledged writes; returns its"
                                + " id, size and time."),
                (client, command) -> client.answerLater(
                        () -> client.runner()
                                .readBarrier()
                                .pass()
                                .thenCompose(passed -> upToDateSnapshot())
                                .thenApply(newest -> reply -> describe(newest, reply)),
                        command));
        table.add(
                CommandSpec.of("raft|snapshot|list", Arity.arity(2))
                        .help("Returns this node's snapshots, the newest first."),
                BuiltInCommandHandler.answer((command, reply) -> {
                    List<SnapshotInfo> all = withData();
                    reply.array(all.size());
                    all.forEach(info -> describe(info, reply));
                }));
        table.add(
                CommandSpec.of("raft|snapshot|file", Arity.arity(3), "admin")
                        .help("Returns the path of a snapshot's file on this node's host.", "id"),
                BuiltInCommandHandler.answer((command, reply) -> reply.text(directory
                        .toAbsolutePath()
                        .normalize()
                        .resolve(find(command.string(2)).name())
                        .toString())));
        table.add(
                CommandSpec.of("raft|snapshot|read", Arity.arity(3, 6), "admin")
                        .help(
                                "Returns a snapshot's file, or its bytes from start up to end, which is not included.",
                                "id",
                                "[RANGE start end]"),
                this::read);
    }

    /**
     * Declares Redis's snapshot commands, which backup scripts use together with {@code LASTSAVE}. Acknowledged writes
     * are durable without these commands.
     */
    public void declareSave(CommandRegistry.Builder<BuiltInCommandHandler> table) {
        table.add(
                CommandSpec.of("save", Arity.arity(0), "admin", "noscript", "no_async_loading", "no_multi")
                        .flags("audit")
                        .help("Takes a snapshot, unless the newest one is up to date."),
                (client, command) ->
                        client.answerLater(() -> upToDateSnapshot().thenApply(newest -> Reply::ok), command));
        table.add(
                CommandSpec.of("bgsave", Arity.arity(0, 1), "admin", "noscript", "no_async_loading")
                        .flags("audit")
                        .help("Begins to take a snapshot, and does not wait for it.", "[SCHEDULE]"),
                inBackground("Background saving started"));
        table.add(
                CommandSpec.of("bgrewriteaof", Arity.arity(0), "admin", "noscript", "no_async_loading")
                        .flags("audit")
                        .help("Like BGSAVE: a snapshot lets the log become shorter."),
                inBackground("Background append only file rewriting started"));
        table.add(
                CommandSpec.of("lastsave", Arity.arity(0), "loading", "stale", "fast")
                        .categories("@admin", "@dangerous")
                        .help("Returns when the newest snapshot was taken, in seconds since the epoch."),
                BuiltInCommandHandler.answer((command, reply) -> reply.integer(lastSaveSeconds())));
    }

    /** Returns the time of the newest snapshot, or of the node's start if there is none. */
    long lastSaveSeconds() {
        SnapshotInfo newest = files.newestWithData();
        return newest == null ? startedSeconds : newest.stamp() / 1_000_000_000L;
    }

    /** Whether the snapshot of a {@code BGSAVE} is pending. Backup scripts poll {@code INFO} until it is not. */
    boolean isSavingInBackground() {
        return backgroundSaves.get() > 0;
    }

    private BuiltInCommandHandler inBackground(String answer) {
        return (client, command) -> client.answerLater(
                () -> {
                    backgroundSaves.incrementAndGet();
                    cluster.snapshot().whenComplete((index, failure) -> backgroundSaves.decrementAndGet());
                    return CompletableFuture.completedFuture(reply -> reply.simple(answer));
                },
                command);
    }

    /**
     * Returns a snapshot that covers all entries applied so far. It may take two attempts, because the first request
     * may join an older snapshot that is still being written.
     */
    private CompletionStage<SnapshotInfo> upToDateSnapshot() {
        long applied = cluster.status().appliedIndex();
        return take(applied)
                .thenCompose(
                        first -> covers(first, applied) ? CompletableFuture.completedFuture(first) : take(applied));
    }

    /** Requests a snapshot. A failure is ignored if the newest snapshot already covers the given index. */
    private CompletionStage<SnapshotInfo> take(long applied) {
        return cluster.snapshot().handle((index, failure) -> {
            SnapshotInfo newest = files.newestWithData();
            if (newest == null || (failure != null && !covers(newest, applied))) {
                throw failure instanceof CompletionException wrapped
                        ? wrapped
                        : new CompletionException(
                                failure == null ? new HuckException.Rejected("ERR Nothing new to snapshot") : failure);
            }
            return newest;
        });
    }

    private static boolean covers(SnapshotInfo snapshot, long index) {
        return snapshot.position().index() >= index;
    }

    private static String id(SnapshotInfo info) {
        return info.position().term() + "-" + info.position().index();
    }

    private static void describe(SnapshotInfo info, Reply reply) {
        Map<String, String> shown = new LinkedHashMap<>();
        shown.put("id", id(info));
        shown.put("size", Long.toString(info.length()));
        shown.put("timestamp", Long.toString(info.stamp()));
        reply.value(shown);
    }

    private List<SnapshotInfo> withData() {
        return files.all().stream().filter(info -> !info.isMarker()).toList();
    }

    private SnapshotInfo find(String id) {
        for (SnapshotInfo info : withData()) {
            if (id(info).equals(id)) {
                return info;
            }
        }
        throw new CommandException("ERR no snapshot has the id '" + id + "': see RAFT SNAPSHOT LIST");
    }

    private void read(GroupChannel client, Command command) {
        SnapshotInfo info = find(command.string(2));
        if (command.count() != 3 && (command.count() != 6 || !command.is(3, "range"))) {
            throw new CommandException("ERR syntax error: RAFT SNAPSHOT READ id [RANGE start end]");
        }
        long from = command.count() == 3 ? 0 : command.integer(4);
        long to = command.count() == 3 ? info.length() : Math.min(command.integer(5), info.length());
        if (from < 0 || (command.count() == 6 && command.integer(5) < from)) {
            throw new CommandException("ERR invalid range: start must be at least 0, and end not below it");
        }
        if (to - from > maxReadBytes) {
            throw new CommandException("ERR this snapshot has " + info.length() + " bytes: read it in parts of at most "
                    + maxReadBytes + " with RANGE, or copy the file that RAFT SNAPSHOT FILE names");
        }
        client.answerLater(
                () -> {
                    CompletableFuture<Consumer<Reply>> answer = new CompletableFuture<>();
                    readerThread().execute(() -> read(info, from, to, answer));
                    return answer;
                },
                command);
    }

    private void read(SnapshotInfo info, long from, long to, CompletableFuture<Consumer<Reply>> answer) {
        try {
            byte[] bytes = files.read(info, from, (int) Math.max(0, to - from));
            answer.complete(reply -> reply.bulk(bytes));
        } catch (IOException e) {
            answer.completeExceptionally(new HuckException.Rejected("ERR " + IoErrors.describe(e)));
        }
    }

    private synchronized EventThread readerThread() {
        if (readerThread == null) {
            readerThread = environment.newThread("backup");
        }
        return readerThread;
    }
}
