package dev.huck.runtime.group;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.runtime.coverage.CoverageMark;
import dev.huck.runtime.disk.IoErrors;
import dev.huck.runtime.engine.ClusterAdmin;
import dev.huck.runtime.engine.ReplicatedMachine;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.group.directory.DirectoryCommands;
import dev.huck.runtime.group.directory.GroupDirectory;
import dev.huck.runtime.group.directory.GroupRecord;
import dev.huck.runtime.group.directory.ReplicaRecord;
import dev.huck.runtime.group.placement.BackgroundStep;
import dev.huck.runtime.group.placement.DirectoryClient;
import dev.huck.runtime.group.placement.LeaderPriorityAgent;
import dev.huck.runtime.group.placement.NodeRegistration;
import dev.huck.runtime.group.placement.PlacementController;
import dev.huck.runtime.shard.ShardPlanner;
import dev.huck.runtime.shard.ShardSetup;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Keeps this node's replicas as the directory of groups describes them. Each pass compares the two and takes the next steps, so
 * a crash or a lost message only delays the work. Used on the thread for groups, unless stated otherwise.
 */
final class ReplicaSupervisor {
    private static final Pattern FOLDER = Pattern.compile("([\\w-]+)\\.(\\d{1,18})");

    /** After a change of the directory, passes are this many times as frequent as heartbeats, for one election timeout. */
    private static final int FAST_PASSES_PER_HEARTBEAT = 10;

    /** Longer than a replica waits for a disk or a state machine that hangs. */
    private static final long STOP_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(15);

    /** Work on a folder, which blocks. */
    @FunctionalInterface
    interface FolderTask {
        /** Returns what the thread for groups does with the result. */
        Runnable run(ReplicaFolders folders);
    }

    private final GroupNode node;
    private final EventThread thread;
    private final EventThread folderThread;
    private final DirectoryClient directory;
    private final ReplicaFolders folders;
    private final ReplicaRegistry registry;
    private final PlacementController controller;
    private final ShardSetup shardSetup;
    private final NodeRegistration registration;
    private final LeaderPriorityAgent homePriorities;
    private final BackgroundStep firstRead;
    private final BackgroundStep lossReport;
    private final Consumer<GroupDirectory> afterPass;
    private final Map<Long, LocalReplica> replicas = new TreeMap<>();
    private final AtomicBoolean isWoken = new AtomicBoolean();
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();
    private volatile Map<String, String> problems = Map.of();
    private GroupDirectory seen = GroupDirectory.EMPTY;
    private long changedAt;
    private EventThread.@Nullable Timer nextPass;

    /** Whether this node's directory is at least as new as it was in any earlier run of the node. */
    private volatile boolean isDirectoryCurrent;

    private volatile boolean haveReplicasReplayed;
    private volatile boolean hasFailedNode;
    private boolean isMarked;
    private boolean mayHaveRestoredBackups = true;
    private boolean isStopping;
    private boolean isGraceful = true;
    private long stoppingSince;

    /** @param afterPass gets the directory after each pass */
    ReplicaSupervisor(
            GroupNode node,
            EventThread thread,
            DirectoryClient directory,
            ReplicaFolders folders,
            ReplicaRegistry registry,
            Consumer<GroupDirectory> afterPass) {
        this.node = node;
        this.thread = thread;
        this.folderThread = node.environment().newThread("replicas");
        this.directory = directory;
        this.folders = folders;
        this.registry = registry;
        this.afterPass = afterPass;
        this.controller = new PlacementController(
                directory,
                node.options(),
                node.engine().maxReplicasPerNode(),
                (current, nodes) ->
                        ShardPlanner.next(current, nodes, node.engine().maxReplicasPerNode()),
                this::wake);
        this.shardSetup =
                new ShardSetup(node.options(), directory, new BackgroundStep(directory, this::wake), node.failed());
        this.registration = new NodeRegistration(node.options(), directory, this::wake);
        this.homePriorities = newPriorityAgent(directory.cluster());
        this.firstRead = new BackgroundStep(directory, this::wake);
        this.lossReport = new BackgroundStep(directory, this::wake);
    }

    LeaderPriorityAgent newPriorityAgent(ClusterAdmin group) {
        return new LeaderPriorityAgent(directory, group, node.options().leaderPriority());
    }

    GroupNode.ReplicaListener listener() {
        return node.listener();
    }

    /** Starts the replicas in the given folders, without waiting for the default group to have a leader. */
    void start(List<String> names) {
        for (String name : names) {
            Matcher folder = FOLDER.matcher(name);
            if (folder.matches()) {
                add(folder.group(1), Long.parseLong(folder.group(2))).open(null, null);
            }
        }
        wake();
    }

    private LocalReplica add(String group, long number) {
        LocalReplica replica = new LocalReplica(this, directory, group, number);
        replicas.put(number, replica);
        return replica;
    }

    void forget(LocalReplica deleted) {
        replicas.remove(deleted.number);
    }

    GroupEngine engine() {
        return node.engine();
    }

    RunningReplica home() {
        return node.home();
    }

    ReplicaRegistry registry() {
        return registry;
    }

    /** Returns why replicas could not be started, by the name of their group. Thread-safe. */
    Map<String, String> problems() {
        return problems;
    }

    /** Returns why the replica with a number could not be started; null if there is no problem, or no such replica. */
    @Nullable
    String problemOf(long number) {
        LocalReplica replica = replicas.get(number);
        return replica == null ? null : replica.problem();
    }

    /** Whether this node's directory is at least as new as it was in any earlier run of the node. Thread-safe. */
    boolean isDirectoryCurrent() {
        return isDirectoryCurrent;
    }

    void failNode(HuckException cause) {
        hasFailedNode = true;
        node.failed().accept(cause);
    }

    /** Whether the replicas that this node had at its start have replayed their logs, or are closed. Thread-safe. */
    boolean haveReplicasReplayed() {
        return haveReplicasReplayed;
    }

    /** Returns the thread for work on files, which may block. Thread-safe. */
    EventThread folderThread() {
        return folderThread;
    }

    /** Returns the folders, for use on the {@link #folderThread}. */
    ReplicaFolders folders() {
        return folders;
    }

    void onFolderThread(FolderTask task) {
        folderThread.execute(() -> {
            thread.execute(task.run(folders));
            wake();
        });
    }

    /** Asks for a pass soon. Thread-safe. */
    void wake() {
        if (isWoken.compareAndSet(false, true)) {
            thread.execute(this::pass);
        }
    }

    private void pass() {
        isWoken.set(false);
        if (nextPass != null) {
            nextPass.cancel();
        }
        GroupDirectory current = directory.current();
        if (!current.isSame(seen)) {
            seen = current;
            changedAt = directory.now();
        }
        if (isStopping) {
            continueStopping();
        } else {
            reconcile(current);
            if (!haveReplicasReplayed && !hasFailedNode) {
                haveReplicasReplayed = replicas.values().stream().noneMatch(LocalReplica::isReplaying);
            }
            afterPass.accept(current);
        }
        if (!stopped.isDone()) {
            nextPass = thread.schedule(passInterval(current), this::wake);
        }
    }

    private long passInterval(GroupDirectory current) {
        long heartbeat = node.options().heartbeat().toNanos();
        boolean isChanging = directory.now() - changedAt
                        < node.options().electionTimeoutMax().toNanos()
                && !current.groups().values().stream().allMatch(GroupRecord::isSettled);
        return isStopping || isChanging ? heartbeat / FAST_PASSES_PER_HEARTBEAT : 2 * heartbeat;
    }

    private void reconcile(GroupDirectory current) {
        if (current.isInUse() && !isMarked) {
            isMarked = true;
            folderThread.execute(node.engine()::markInUse);
        }
        NodeStatus home = node.home().node().status();
        homePriorities.reconcile(home, "", isDirectoryCurrent);
        if (!isDirectoryCurrent) {
            if (firstRead.isIdle()) {
                firstRead.start(directory.read().thenRun(() -> isDirectoryCurrent = true));
            }
            return;
        }
        boolean isRestoring = current.groups().values().stream().anyMatch(GroupRecord::isRestoring);
        if (mayHaveRestoredBackups && !isRestoring) {
            folderThread.execute(this::deleteRestoredBackups);
        }
        mayHaveRestoredBackups = isRestoring;
        String self = home.id();
        Map<String, String> found = new TreeMap<>();
        Set<String> local = new HashSet<>();
        for (LocalReplica replica : replicas.values()) {
            replica.reconcile(current, self);
            local.add(replica.group);
            String problem = replica.problem();
            if (problem != null) {
                found.put(replica.group, problem);
            }
        }
        for (GroupRecord group : current.groups().values()) {
            // An earlier replica of the same name is deleted first.
            ReplicaRecord wanted = local.contains(group.name()) ? null : group.replicaOn(self);
            if (wanted != null && group.awaitedNodes() > 0) {
                found.put(group.name(), "the restore waits until the cluster has " + group.awaitedNodes() + " nodes");
            } else if (wanted != null && !replicas.containsKey(wanted.number())) {
                createMissing(current, group, wanted, self);
            }
        }
        problems = found;
        registration.reconcile(current, home);
        shardSetup.reconcile(current, self);
        controller.reconcile();
    }

    /** Runs before any later replica is opened, which the files of an abandoned restore would otherwise found. */
    private void deleteRestoredBackups() {
        try {
            folders.deleteRestoredBackups();
        } catch (IOException e) {
            failNode(IoErrors.storageFailed(e));
        }
    }

    /** A folder that was claimed is never created again, because its replica has forgotten its votes. */
    private void createMissing(GroupDirectory current, GroupRecord group, ReplicaRecord wanted, String self) {
        if (wanted.state() == ReplicaRecord.State.NEW) {
            add(group.name(), wanted.number()).reconcile(current, self);
        } else if ((wanted.state() == ReplicaRecord.State.CLAIMED || wanted.state() == ReplicaRecord.State.VOTER)
                && lossReport.isIdle()) {
            CoverageMark.GROUP_FOLDER_LOST.reach();
            lossReport.start(directory.write(DirectoryCommands.lost(group, wanted)));
        }
    }

    /**
     * Stops all replicas. Thread-safe.
     *
     * @param graceful whether their clients and leaderships first move to other nodes
     * @return a stage that completes when the replicas have stopped, or have taken too long
     */
    CompletionStage<Void> stop(boolean graceful) {
        folders.cancelLoading();
        thread.execute(() -> {
            stoppingSince = isStopping ? stoppingSince : directory.now();
            isStopping = true;
            isGraceful &= graceful;
            replicas.values().forEach(replica -> replica.setServing(false));
            wake();
        });
        return stopped;
    }

    private void continueStopping() {
        long waited = directory.now() - stoppingSince;
        boolean mayWaitForClients =
                isGraceful && waited < node.options().electionTimeoutMin().toNanos();
        for (LocalReplica replica : replicas.values()) {
            if (!mayWaitForClients || !replica.hasClients()) {
                replica.stop(isGraceful);
            }
        }
        boolean isSaving = waited < TimeUnit.SECONDS.toNanos(ReplicatedMachine.SAVE_AT_CLOSE_SECONDS)
                && replicas.values().stream().anyMatch(LocalReplica::isSavingAtClose);
        if (replicas.values().stream().allMatch(LocalReplica::isClosed) || (waited > STOP_TIMEOUT_NANOS && !isSaving)) {
            stopped.complete(null);
        }
    }
}
