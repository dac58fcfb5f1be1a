package dev.huck.raft.api;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The contents of a {@link NodeDirectory}.
 *
 * @param location the directory's path, or the path or URL of a backup
 * @param isBackup whether this is a backup file or an archive, instead of a node's directory
 * @param identity the node's identity; empty if it can't be read
 * @param log the log; empty if there is none or it can't be opened
 * @param snapshots the intact snapshots, newest first
 * @param configuration the newest known configuration; it may not be committed
 * @param members the members in that configuration, by store id
 * @param damages the damage found
 */
public record DirectoryInfo(
        String location,
        boolean isBackup,
        Optional<Identity> identity,
        Optional<Log> log,
        List<SnapshotFile> snapshots,
        ConfigurationInfo configuration,
        List<MemberInfo> members,
        List<DirectoryDamage> damages) {

    /** Makes immutable copies of the lists. */
    public DirectoryInfo {
        snapshots = List.copyOf(snapshots);
        members = List.copyOf(members);
        damages = List.copyOf(damages);
    }

    /**
     * A node's identity and Raft state.
     *
     * @param id the node's id
     * @param storeId the directory's random id
     * @param clusterId the cluster's id; 0 if the node does not belong to one yet
     * @param address the last advertised address, host:port
     * @param term the current term
     * @param vote store id of the candidate that the node voted for in that term; 0 for none
     * @param incarnation the directory's incarnation, a counter that detects old copies
     * @param durability the durability level of the last run
     * @param clean whether the node was stopped cleanly
     * @param recovering {@code power} or {@code corruption} if the node may have lost acknowledged entries; else
     *     {@code no}
     */
    public record Identity(
            String id,
            long storeId,
            long clusterId,
            String address,
            long term,
            long vote,
            long incarnation,
            Durability durability,
            boolean clean,
            String recovering) {}

    /**
     * A summary of the log in a node's directory.
     *
     * @param backend the log store's name
     * @param first index of the first entry; 0 if there is none
     * @param last index of the last entry; 0 if there is none
     * @param term term of the last entry, or of the last compacted one if the log is empty
     * @param time when the last entry was proposed, by its leader's clock; empty if there is none
     * @param bytes size on disk
     * @param lastBefore index of the log's last entry before the damage, while lost entries are still missing; else 0
     */
    public record Log(
            String backend, long first, long last, long term, Optional<Instant> time, long bytes, long lastBefore) {}

    /**
     * A snapshot file in a node's directory.
     *
     * @param name the file, relative to the directory
     * @param index index of the last log entry that the snapshot covers
     * @param term of that entry
     * @param time the replicated time at that entry
     * @param bytes size of the file
     */
    public record SnapshotFile(String name, long index, long term, Instant time, long bytes) {}
}
