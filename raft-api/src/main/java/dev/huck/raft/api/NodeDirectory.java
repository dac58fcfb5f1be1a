package dev.huck.raft.api;

import dev.huck.raft.api.internal.PathNames;
import dev.huck.raft.api.spi.Providers;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The data directory of a stopped node, opened to inspect, verify, repair or convert it. The node can't be started
 * while this object is open.
 *
 * <p><b>Durability.</b> Only {@link DirectoryChange#carryOut} changes the disk; its changes are durable when it
 * returns. <b>Threading.</b> One thread at a time. <b>On failure.</b> Every method throws a {@link HuckException} if
 * something can't be read or done. Damage is not thrown but reported in the result.
 */
public interface NodeDirectory extends AutoCloseable {

    /**
     * Opens a directory with the engine that created it. Also opens a backup, which is a single snapshot file and can
     * only be described and verified, and an {@link Options#backupDirectory}, whose log can also be read.
     *
     * @param directory the node's directory, or a backup
     * @return the open directory; close it before you start the node
     * @throws HuckException.StartFailed if it is not a node's directory, can't be read, or is in use by a running node
     */
    static NodeDirectory open(Path directory) {
        String refusal = PathNames.refusalForBackup(directory);
        if (refusal != null) {
            throw new HuckException.StartFailed("ERR " + refusal, null);
        }
        return Providers.engine("", directory).directory(directory);
    }

    /**
     * Describes the directory's contents. Reads the whole log.
     *
     * @return everything that can be read
     */
    DirectoryInfo info();

    /**
     * Verifies all data: both copies of the node's identity and vote, every snapshot, every log record, and that there
     * is no gap between snapshots and log.
     *
     * @param found called for each damaged part as it is found
     * @return the extent of the log and the number of damaged parts
     */
    DirectoryCheck verify(Consumer<DirectoryDamage> found);

    /**
     * Finds the time up to which a folder of scheduled backups is complete in all its groups.
     *
     * @return empty for anything else, and if a group has no usable backup
     */
    default Optional<ArchiveCoverage> coverage() {
        return Optional.empty();
    }

    /**
     * Says which part of a folder of backups was opened, if it has several clusters, or several histories of one cluster.
     *
     * @return sentences for an operator; usually none
     */
    default List<String> notes() {
        return List.of();
    }

    /**
     * Returns a view of scheduled backups with only the newest full backup of each group, and the log after it.
     *
     * @return this directory itself if it has no scheduled backups; the view need not be closed
     */
    default NodeDirectory newest() {
        return this;
    }

    /**
     * Reads log entries in order.
     *
     * @param from first index; entries that the log no longer has are skipped
     * @param to last index, inclusive
     * @param sink called for each entry, including damaged ones
     */
    void read(long from, long to, Consumer<LoggedEntry> sink);

    /**
     * Plans the same repair that the node does when it starts.
     *
     * @return the change, not yet carried out; without steps if nothing is damaged
     */
    DirectoryChange repair();

    /**
     * Plans the conversion of the log to another log store. The old log is kept under another name.
     *
     * @param backend the name of the new store
     * @return the change, not yet carried out; without steps if the log is already in that store
     * @throws HuckException.StartFailed if there is no such store or no intact log
     */
    DirectoryChange convert(String backend);

    /**
     * Plans to make this node the only voter of a new cluster. For disaster recovery, when a majority of the old
     * cluster is permanently lost. The new cluster gets a new id, so members of the old cluster can't interfere if they
     * come back. The node's next start runs the command of {@link Machine#afterBackup} before any client's command.
     *
     * @return the change, not yet carried out
     * @throws HuckException.StartFailed if the node never belonged to a cluster, or its log is damaged
     */
    DirectoryChange forceConfiguration();

    /**
     * Plans the same as {@link #forceConfiguration()}, but also drops a command and everything after it from the log.
     * Use this for a command that hangs or crashes the process, which it would do on every node and after each restart.
     *
     * @param index the index of the log entry that contains the command
     * @param ordinal how many commands precede the command in that entry; those commands are kept
     * @return the change, not yet carried out
     * @throws HuckException.StartFailed if the log has no such command, or a snapshot covers it
     */
    default DirectoryChange forceConfigurationBefore(long index, int ordinal) {
        throw new HuckException.StartFailed("ERR commands can only be dropped from the log of Huck's own engine", null);
    }

    /**
     * Lists the {@linkplain Groups groups}, other than the default group, that have data here. {@link #verify},
     * {@link #repair} and {@link #convert} cover these groups too; the other methods concern the default group.
     *
     * @return for each group its name, followed by a dot and a number if its folder has one
     */
    default List<String> groups() {
        return List.of();
    }

    /**
     * Selects one group.
     *
     * @param name a group's name, an element of {@link #groups}, or {@link Groups#DEFAULT}
     * @return the group's data alone; valid until this directory is closed, which also closes the result
     * @throws HuckException.StartFailed if there is no such group here
     */
    default NodeDirectory group(String name) {
        if (name.equals(Groups.DEFAULT)) {
            return this;
        }
        throw new HuckException.StartFailed(
                "ERR there is no group '" + name + "' here, only the group 'default'", null);
    }

    /** Closes the directory, so that the node can be started. Idempotent. */
    @Override
    void close();
}
