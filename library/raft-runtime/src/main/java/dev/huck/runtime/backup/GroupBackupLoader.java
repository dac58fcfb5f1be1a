package dev.huck.runtime.backup;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Sharding;
import dev.huck.runtime.disk.FileSystemDisk;
import dev.huck.runtime.env.Disk;
import dev.huck.runtime.group.directory.RestoreSource;
import dev.huck.runtime.group.directory.ShardTable;
import dev.huck.runtime.logging.EngineLogger;
import dev.huck.runtime.machine.MachineSource;
import dev.huck.runtime.process.ProductionEnvironment;
import dev.huck.runtime.process.TableStores;
import dev.huck.runtime.snapshot.file.BackupFile;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Turns a group's {@link RestoreSource} into a file of {@link RestoredGroupFiles}, after a state machine has read it.
 *
 * @param options of the node
 * @param nodeCommands see {@link RestoreInput}
 * @param isCancelled whether the node has stopped; thread-safe
 */
public record GroupBackupLoader(
        Options options,
        Function<Machine, Function<Command, @Nullable CommandSpec>> nodeCommands,
        BooleanSupplier isCancelled) {
    private static final Logger LOG = EngineLogger.of("dev.huck.raft");
    private static final String SCRATCH_FOLDER = "snapshots.group";
    private static final long SCRATCH_MEMORY_BYTES = 32 << 20;

    /**
     * Stores the backup for the replica with a number. Blocks.
     *
     * @param shards of the cluster that gets the group
     * @throws IOException if the backup can't be used; the message says why
     */
    public void load(
            String group, ShardTable shards, RestoreSource source, Supplier<? extends Machine> kind, long replica)
            throws IOException {
        read(group, shards, source, kind, backup -> new RestoredGroupFiles(options.directory()).add(replica, backup));
    }

    /** Like {@link #load}, but stores nothing. */
    public void verify(String group, ShardTable shards, RestoreSource source, Supplier<? extends Machine> kind)
            throws IOException {
        read(group, shards, source, kind, backup -> {});
    }

    private void read(
            String group,
            ShardTable shards,
            RestoreSource source,
            Supplier<? extends Machine> kind,
            RestoreInput.Restorer<BackupPath> result)
            throws IOException {
        BackupPath path = locate(BackupPath.parse(source.path()));
        Path work = options.directory().resolve(SCRATCH_FOLDER);
        LOG.info("loading the group '{}' from {}", group, path);
        FileSystemDisk.deleteAll(work);
        try {
            BackupPath backup;
            Options.Builder scratch = Options.builder().directory(work).tableStoreMemoryBytes(SCRATCH_MEMORY_BYTES);
            TableStores.chosenBy(options).ifPresent(scratch::tableStore);
            try (ProductionEnvironment environment = new ProductionEnvironment(scratch.build(), cause -> {});
                    MachineSource machines = MachineSource.open(kind, environment)) {
                backup = path.isDirectory()
                        ? new ArchiveReplay(ArchiveFolder.list(path), source.before())
                                .cancelWhen(isCancelled)
                                .checkWith(machine -> requireShard(machine, group, shards, path))
                                .runInto(work.resolve("replayed"), machines, nodeCommands)
                        : check(path, source, machines, machine -> requireShard(machine, group, shards, path));
            }
            if (isCancelled.getAsBoolean()) {
                throw new InterruptedIOException("the node has stopped");
            }
            result.restore(backup);
        } catch (HuckException.StartFailed e) {
            throw new IOException(String.valueOf(e.getMessage()).replaceFirst("^ERR ", ""), e);
        } finally {
            FileSystemDisk.deleteAll(work);
        }
    }

    private static void requireShard(Machine loaded, String group, ShardTable shards, BackupPath path) {
        int shard = shards.shardOf(group);
        Sharding sharding = loaded.sharding();
        if (shard >= 0 && sharding != null && !sharding.fitsShard(shard, shards.count())) {
            throw new HuckException.StartFailed(
                    "ERR " + path + " has other keys than those of " + group + " in a cluster of " + shards.count()
                            + " shards: use a backup of that shard",
                    null);
        }
    }

    /** With {@code --expect}, each node may have the backups at its own path, which its {@code --restore} names. */
    private BackupPath locate(BackupPath recorded) throws IOException {
        BackupPath found = recorded;
        BackupPath own = options.restore().map(BackupPath::of).orElse(null);
        List<String> names = recorded.names();
        for (int from = 0; own != null && from < names.size() && found.notExists(); from++) {
            found = own.resolve(String.join("/", names.subList(from, names.size())));
        }
        if (found.notExists()) {
            throw new IOException("this node's machine has no " + recorded + ": mount or copy the backups there");
        }
        return found;
    }

    private static BackupPath check(
            BackupPath backup, RestoreSource expected, MachineSource machines, Consumer<Machine> contentCheck)
            throws IOException {
        BackupSource source = new BackupSource(backup);
        try (Disk.File file = source.open()) {
            BackupFile checked = source.check(file);
            if (checked.info().position().index() + 1 != expected.before().index()) {
                throw new IOException(backup + " is not the file that the restore began with: put that file there");
            }
            Machine machine = machines.getEmpty();
            source.loadIntoMachine(checked, machine);
            contentCheck.accept(machine);
        }
        return backup;
    }
}
