package dev.huck.runtime.group;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.raft.api.admin.Role;
import dev.huck.runtime.disk.IoErrors;
import dev.huck.runtime.env.ReplicaIdentity;
import dev.huck.runtime.group.connection.ReplicaEndpoint;
import dev.huck.runtime.group.directory.DirectoryCommands;
import dev.huck.runtime.group.directory.GroupDirectory;
import dev.huck.runtime.group.directory.GroupRecord;
import dev.huck.runtime.group.directory.ReplicaRecord;
import dev.huck.runtime.group.placement.BackgroundStep;
import dev.huck.runtime.group.placement.DirectoryClient;
import dev.huck.runtime.group.placement.GroupLeaderAgent;
import dev.huck.runtime.logging.EngineLogger;
import dev.huck.runtime.program.IncompatibleProgramException;
import dev.huck.runtime.reply.ApplicationErrors;
import dev.huck.runtime.shard.ShardAgent;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.MDC;

/** One folder of a replica on this node, from its creation to its deletion. Used on the thread for groups. */
final class LocalReplica {
    private static final Logger LOG = EngineLogger.of("dev.huck.raft");
    private static final long REOPEN_NANOS = TimeUnit.SECONDS.toNanos(5);

    final String group;
    final long number;

    private final ReplicaSupervisor supervisor;
    private final DirectoryClient directory;
    private final BackgroundStep claim;

    /** Whether the folder is being opened or deleted. */
    private boolean isBusy;

    private ReplicaFolders.@Nullable OpenedReplica opened;
    private @Nullable GroupLeaderAgent leader;
    private @Nullable ShardAgent shardAgent;
    private @Nullable ReplicaEndpoint endpoint;
    private boolean hasLostLog;
    /** Whether the replica has committed entries that its group has lost, so that its folder must be kept. */
    private boolean isAheadOfGroup;

    private volatile boolean isServing;

    /** The cluster id that the replica had when it last ran; 0 for none. */
    private long clusterId;

    /** Whether the replica was created before the default group got its present cluster id. */
    private boolean isFromFormerCluster;

    private boolean isStopping;
    private @Nullable String problem;
    private long failedAt;

    LocalReplica(ReplicaSupervisor supervisor, DirectoryClient directory, String group, long number) {
        this.supervisor = supervisor;
        this.directory = directory;
        this.group = group;
        this.number = number;
        this.claim = new BackgroundStep(directory, supervisor::wake);
    }

    private String folder() {
        return group + "." + number;
    }

    /** Returns why the replica could not be started; null if there is no problem. */
    @Nullable
    String problem() {
        return problem;
    }

    /** Whether the replica neither runs nor is being opened or deleted. */
    boolean isClosed() {
        return !isBusy && opened == null;
    }

    boolean isReplaying() {
        return isBusy
                || (opened != null && !opened.replica().runner().persistence().isLogChecked());
    }

    boolean isSavingAtClose() {
        return opened != null && opened.replica().runner().persistence().isSavingAtClose();
    }

    boolean hasClients() {
        return endpoint != null && endpoint.hasConnections();
    }

    /** Takes the next step towards what the directory says about this replica. */
    void reconcile(GroupDirectory current, String self) {
        GroupRecord record = current.group(group);
        ReplicaRecord replica = record == null ? null : record.replica(number);
        if (isBusy || isStopping) {
            return;
        }
        if (record == null || replica == null || (opened != null && !matches(opened.identity(), record))) {
            if (opened != null) {
                clusterId = opened.replica().node().status().clusterId();
                isFromFormerCluster = homeClusterId() != 0
                        && homeClusterId() != opened.identity().homeClusterId();
            }
            // A directory that does not know the number yet lags, and proves nothing. But after a forced configuration
            // of the default group, the directory may never learn the number.
            if (number < current.nextId() || isFromFormerCluster) {
                remove(isAheadOfGroup || isSuperseded(record));
            }
        } else if (opened == null) {
            reconcileClosed(record, replica);
        } else if (replica.node().equals(self)) {
            follow(opened.replica(), record, replica);
            followShard(opened.replica(), current, record, replica);
        }
    }

    private void reconcileClosed(GroupRecord record, ReplicaRecord replica) {
        boolean isNew = replica.state() == ReplicaRecord.State.NEW;
        boolean isFounder = record.isFounder(replica);
        boolean awaitsFounder =
                !isFounder && record.clusterId() == 0 && supervisor.engine().joinsByClusterId();
        if (hasLostLog) {
            boolean isMember =
                    replica.state() == ReplicaRecord.State.CLAIMED || replica.state() == ReplicaRecord.State.VOTER;
            if (isMember && claim.isIdle()) {
                claim.start(directory.write(DirectoryCommands.lost(record, replica)));
            }
        } else if (!awaitsFounder && (problem == null || directory.now() - failedAt > REOPEN_NANOS)) {
            boolean foundsEmpty = isFounder && !record.isRestoring();
            open(
                    new ReplicaIdentity(group, record.id(), record.kind(), number, foundsEmpty, homeClusterId()),
                    isNew ? record : null);
        }
    }

    private void followShard(
            RunningReplica running, GroupDirectory current, GroupRecord record, ReplicaRecord replica) {
        int shard = current.shards().shardOf(group);
        if (shard < 0 || replica.storeId() != running.node().status().storeId()) {
            return;
        }
        if (shardAgent == null) {
            shardAgent = new ShardAgent(
                    new ShardAgent.Server(
                            supervisor.home().context(), supervisor.home().runner()),
                    new ShardAgent.Server(running.context(), running.runner()),
                    running.stopped(),
                    record.id(),
                    shard,
                    directory,
                    supervisor::wake);
        }
        shardAgent.reconcile(current, record, shard);
    }

    private long homeClusterId() {
        return directory.cluster().status().clusterId();
    }

    /** Whether the group continues from a backup, or from another replica on which an operator has forced a configuration. */
    private boolean isSuperseded(@Nullable GroupRecord record) {
        // A later group of the same name has a higher id than this replica's number.
        return record != null
                && (record.hasReplaced(number)
                        || (record.id() < number && clusterId != 0 && clusterId != record.clusterId()));
    }

    /** Ids are reused only if the default group has lost committed entries, which a low durability allows. */
    private static boolean matches(ReplicaIdentity identity, GroupRecord record) {
        return identity.groupId() == record.id() && identity.kind().equals(record.kind());
    }

    private void follow(RunningReplica running, GroupRecord record, ReplicaRecord replica) {
        NodeStatus status = running.node().status();
        // If the store id is the node's, only the cluster id shows that a founder's folder is not the one that it has
        // claimed.
        boolean isClaimed = replica.storeId() == status.storeId()
                && (!supervisor.engine().joinsByClusterId()
                        || status.clusterId() == 0
                        || status.clusterId() == record.clusterId());
        if (isClaimed && isForced(status, record)) {
            if (claim.isIdle()) {
                claim.start(directory.write(DirectoryCommands.forced(record, replica, status.clusterId())));
            }
            setServing(false);
            return;
        }
        Command report = switch (replica.state()) {
            case NEW ->
                record.isFounder(replica) && status.clusterId() == 0
                        ? null
                        : DirectoryCommands.claim(record, replica, status.storeId(), status.clusterId());
            case CLAIMED, VOTER -> isClaimed ? null : DirectoryCommands.lost(record, replica);
            case LOST -> isClaimed ? DirectoryCommands.claim(record, replica, status.storeId(), 0) : null;
            case LEAVING -> null;
        };
        if (report != null && claim.isIdle()) {
            claim.start(directory.write(report));
        }
        setServing(isClaimed && replica.state() == ReplicaRecord.State.VOTER);
        if (isClaimed && leader != null) {
            leader.reconcile(record);
        }
    }

    /** Whether {@code huck-log force-config} has made this replica a cluster of its own, which the directory does not know. */
    private static boolean isForced(NodeStatus status, GroupRecord record) {
        return status.clusterId() != record.clusterId()
                && status.role() == Role.LEADER
                && status.members().size() == 1;
    }

    /** Accepts clients, or sends them to other replicas. */
    void setServing(boolean serves) {
        if (serves == isServing || opened == null) {
            return;
        }
        isServing = serves;
        if (serves) {
            if (endpoint != null) {
                endpoint.stopped();
            }
            endpoint = new ReplicaEndpoint(
                    opened.replica().context(), opened.replica().runner());
        }
        supervisor.registry().setEndpoint(opened.identity().groupId(), serves ? endpoint : null);
        if (!serves && endpoint != null) {
            endpoint.retire();
        }
    }

    /** @param expected the replica according to the directory; null if the directory is not known yet */
    void open(@Nullable ReplicaIdentity expected, @Nullable GroupRecord unclaimedIn) {
        isBusy = true;
        supervisor.onFolderThread(folders -> {
            try {
                MDC.put(ReplicaIdentity.LOG_KEY, group);
                ReplicaFolders.OpenedReplica replica = folders.open(folder(), expected, unclaimedIn);
                return () -> {
                    hasLostLog = replica == null && expected != null;
                    if (hasLostLog) {
                        LOG.warn(
                                "this node's replica of the group '{}' has lost its log, and waits to be replaced",
                                group);
                    }
                    opened(replica);
                };
            } catch (HuckException.StorageFailed | IOException e) {
                return () -> failNode(e);
            } catch (RuntimeException | LinkageError e) {
                return e instanceof HuckException refusal && IncompatibleProgramException.isCauseOf(e)
                        ? () -> refuseProgram(refusal)
                        : () -> failedToOpen(e);
            } finally {
                MDC.remove(ReplicaIdentity.LOG_KEY);
            }
        });
    }

    private void opened(ReplicaFolders.@Nullable OpenedReplica started) {
        isBusy = false;
        problem = null;
        opened = started;
        if (started == null) {
            return;
        }
        RunningReplica replica = started.replica();
        leader = new GroupLeaderAgent(
                directory,
                replica.context(),
                replica.runner(),
                supervisor.newPriorityAgent(replica.context().cluster()),
                supervisor::wake);
        supervisor.registry().add(started.identity(), replica);
        supervisor.listener().opened(started.identity(), replica, () -> isServing);
        directory.onThread(replica.stopped()).whenComplete((done, failure) -> stopped(started, failure));
    }

    /** One group's program must not stop the node, which a single command could otherwise do on every node. */
    private void failedToOpen(Throwable cause) {
        isBusy = false;
        failedAt = directory.now();
        String message = cause instanceof HuckException known ? ApplicationErrors.message(known) : cause.toString();
        if (!message.equals(problem)) {
            LOG.error("can't start this node's replica of the group '{}'; retrying: {}", group, message);
            LOG.debug("cause:", cause);
        }
        problem = message;
    }

    /** The whole node stops, so that a rolling upgrade ends at its first node, before the group loses its majority. */
    private void refuseProgram(HuckException refusal) {
        isBusy = false;
        failedAt = directory.now();
        problem = ApplicationErrors.message(refusal);
        supervisor.failNode(refusal);
    }

    private void failNode(Throwable cause) {
        isBusy = false;
        failedAt = directory.now();
        problem = IoErrors.describe(cause);
        supervisor.failNode(new HuckException.StorageFailed(
                "ERR the replica in " + ReplicaIdentity.PARENT_FOLDER + "/" + folder() + " has failed. "
                        + IoErrors.adviceForReplica(cause) + ". Cause: " + problem,
                cause));
    }

    private void stopped(ReplicaFolders.OpenedReplica replica, @Nullable Throwable failure) {
        // A learner may have applied entries that the voters have since lost in a power failure.
        hasLostLog = !isServing && failure != null && supervisor.engine().isLearnerAheadOfLeader(failure);
        isAheadOfGroup = hasLostLog;
        if (hasLostLog) {
            LOG.warn(
                    "this node's new replica of the group '{}' has entries that the group has lost, and is replaced",
                    group);
        }
        boolean isFatal = failure != null && !hasLostLog && !(isStopping && failure instanceof HuckException.Stopped);
        setServing(false);
        supervisor.registry().remove(replica.identity());
        if (endpoint != null) {
            endpoint.stopped();
        }
        endpoint = null;
        leader = null;
        shardAgent = null;
        opened = null;
        isStopping = false;
        if (failure != null && isFatal) {
            failNode(failure);
        } else {
            isBusy = true;
            directory.onThread(replica.environment().ended()).thenRun(() -> {
                isBusy = false;
                supervisor.wake();
            });
        }
        supervisor.wake();
    }

    /** @param isGraceful whether the replica first hands over its leadership and finishes its commands */
    void stop(boolean isGraceful) {
        setServing(false);
        if (opened != null && (!isStopping || !isGraceful)) {
            isStopping = true;
            if (isGraceful) {
                opened.replica().stop();
            } else {
                opened.replica().kill();
            }
        }
    }

    private void remove(boolean isSuperseded) {
        if (opened != null) {
            stop(false);
            return;
        }
        isBusy = true;
        supervisor.onFolderThread(folders -> {
            try {
                String kept = folders.remove(folder(), isSuperseded);
                if (kept == null) {
                    LOG.info("deleted this node's replica of the group '{}'", group);
                } else {
                    LOG.warn(
                            "the cluster no longer uses this node's replica of the group '{}'. As the replica may have entries"
                                    + " that the group lacks, its data is kept in {} until you delete that folder",
                            group,
                            kept);
                }
                return () -> supervisor.forget(this);
            } catch (IOException e) {
                return () -> failNode(e);
            }
        });
    }
}
