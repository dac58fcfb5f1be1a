package dev.huck.runtime.group;

import dev.huck.raft.api.Options;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.SessionLimits;
import dev.huck.runtime.env.ReplicaIdentity;
import java.time.Duration;

/** Derives the options of a replica from those of its node. */
final class ReplicaOptions {
    private ReplicaOptions() {}

    /**
     * Returns options without any that concern the node's port or its way into the cluster.
     *
     * @param agreed the settings of the default group, which a founder gives to its group
     */
    static Options of(Options node, String id, String address, ReplicaIdentity replica, Configuration.Settings agreed) {
        SessionLimits sessions = agreed.sessions();
        Options.Builder options = Options.builder()
                .directory(
                        node.directory().resolve(ReplicaIdentity.PARENT_FOLDER).resolve(replica.folder()))
                .id(id)
                .address(node.address())
                .advertise(address)
                .engine(node.engine())
                .protocolMax(node.protocolMax())
                .clock(node.clock())
                .durability(agreed.durability())
                .heartbeat(Duration.ofNanos(agreed.heartbeatNanos()))
                .electionTimeoutMin(Duration.ofNanos(agreed.electionMinNanos()))
                .electionTimeoutMax(Duration.ofNanos(agreed.electionMaxNanos()))
                .sessionExpiry(Duration.ofNanos(sessions.expiryNanos()))
                .maxSessions(sessions.maxSessions())
                .sessionReplyBytes(sessions.replyBytes())
                .sessionTotalBytes(sessions.totalBytes())
                .consistency(node.consistency())
                .followerReads(node.followerReads())
                .compression(node.compression())
                .standalone(node.standalone())
                .leaderPatience(node.leaderPatience())
                .requestTimeout(node.requestTimeout())
                .joinTimeout(node.joinTimeout())
                .checkInvariants(node.checkInvariants())
                .refusesHiddenCommands(node.refusesHiddenCommands())
                .snapshotsKept(node.snapshotsKept())
                .compareInterval(node.compareInterval())
                .snapshotsFromMembers(node.snapshotsFromMembers())
                .snapshotBytesPerSecond(node.snapshotBytesPerSecond())
                .logTailBytes(node.logTailBytes())
                .memoryBudgetBytes(node.memoryBudgetBytes())
                .tableStoreMemoryBytes(node.tableStoreMemoryBytes())
                .maxCommandBytes(node.maxCommandBytes())
                .maxArguments(node.maxArguments())
                .maxConnections(node.maxConnections())
                .maxOutputBytes(node.maxOutputBytes());
        boolean isSnapshotIntervalFixed = node.snapshotIntervalBytes(Long.MAX_VALUE) == node.snapshotEveryBytes();
        if (isSnapshotIntervalFixed) {
            options.snapshotEveryBytes(node.snapshotEveryBytes());
        }
        node.backend().ifPresent(options::backend);
        node.tableStore().ifPresent(options::tableStore);
        node.programName().ifPresent(options::programName);
        node.programVersion().ifPresent(options::programVersion);
        return options.build();
    }
}
