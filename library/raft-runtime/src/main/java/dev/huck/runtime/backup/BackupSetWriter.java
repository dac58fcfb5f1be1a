package dev.huck.runtime.backup;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Result;
import dev.huck.runtime.command.GroupBackupCommand;
import dev.huck.runtime.connection.LocalClient;
import dev.huck.runtime.disk.ContentFile;
import dev.huck.runtime.disk.FileSystemDisk;
import dev.huck.runtime.disk.IoErrors;
import dev.huck.runtime.env.Disk;
import dev.huck.runtime.group.directory.GroupDirectory;
import dev.huck.runtime.group.directory.GroupRecord;
import dev.huck.runtime.process.ProcessResources;
import dev.huck.runtime.snapshot.file.BackupFile;
import java.io.IOException;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Writes a {@link BackupSet} on this node. It reads each group's snapshot as a client does, so it also reaches the groups
 * without a replica here. It has its own thread, for which nothing waits.
 */
public final class BackupSetWriter implements GroupBackupCommand.Writer {
    private static final DateTimeFormatter FOLDER_NAME = DateTimeFormatter.ofPattern(
                    "'manual-'uuuuMMdd'T'HHmmss.SSS'Z'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);
    private static final long MAX_CHUNK_BYTES = 1 << 20;

    private final Options options;
    private final long chunkBytes;
    private final AtomicBoolean isRunning = new AtomicBoolean();

    public BackupSetWriter(ProcessResources host) {
        this.options = host.options();
        // RAFT SNAPSHOT READ returns at most a quarter of the budget.
        this.chunkBytes = Math.max(1, Math.min(MAX_CHUNK_BYTES, host.budget().limit() / 8));
    }

    @Override
    public CompletionStage<String> start(Groups groups) {
        if (!isRunning.compareAndSet(false, true)) {
            return CompletableFuture.failedFuture(
                    new HuckException.Busy("BUSY this node is already writing a backup of all groups"));
        }
        Executor ownThread = task -> {
            Thread thread = new Thread(task, "huck-group-backup");
            thread.setDaemon(true);
            thread.start();
        };
        return CompletableFuture.supplyAsync(
                () -> {
                    Map<String, String> missing = new TreeMap<>();
                    BackupPath folder;
                    try {
                        folder = write(groups, missing);
                    } catch (IOException | HuckException e) {
                        throw new HuckException.Rejected("ERR no backup was written: " + IoErrors.describe(e));
                    } finally {
                        isRunning.set(false);
                    }
                    if (!missing.isEmpty()) {
                        throw new HuckException.Rejected("ERR the backup " + folder + " has all groups except "
                                + String.join(", ", missing.keySet()) + ": " + String.join("; ", missing.values()));
                    }
                    return folder.toString();
                },
                ownThread);
    }

    /** The folder gets its name only when it has all groups that can be reached. */
    private BackupPath write(Groups groups, Map<String, String> missing) throws IOException {
        Path parent = options.backupDirectory().orElse(null);
        String name = FOLDER_NAME.format(options.clock().instant());
        if (parent != null && BackupPath.of(parent).isInStore()) {
            return upload(groups, new BackupSet(BackupPath.of(parent).resolve(name)), missing);
        }
        if (parent == null) {
            parent = options.directory().resolve("backups");
            ArchiveFiles.createFolders(parent);
        } else if (!Files.isDirectory(parent)) {
            throw new NoSuchFileException(parent.toString()); // Its volume may have been unmounted.
        } else {
            BackupMounts.ofSystem(options.directory()).requireMounted(parent);
        }
        Path folder = parent.resolve(name);
        Path temporary = Files.createTempDirectory(parent, "incomplete-");
        BackupSet set = new BackupSet(BackupPath.of(temporary));
        try {
            try (FileSystemDisk disk = new FileSystemDisk(temporary)) {
                copyAll(groups, disk, set, missing, group -> {});
            }
            Files.delete(temporary.resolve("LOCK"));
            for (String group : missing.keySet()) {
                set.fileOf(group).deleteIfExists();
            }
            ArchiveFiles.syncParent(set.fileOf(Groups.DEFAULT).local());
            Files.move(temporary, folder, StandardCopyOption.ATOMIC_MOVE);
            ArchiveFiles.syncParent(folder);
        } finally {
            FileSystemDisk.deleteAll(temporary);
        }
        return BackupPath.of(folder).absolute();
    }

    /** Each group passes through the node's disk. The default group comes last, as its file makes the folder a backup. */
    private BackupPath upload(Groups groups, BackupSet target, Map<String, String> missing) throws IOException {
        BackupSet local = new BackupSet(BackupPath.of(options.directory().resolve("snapshots.upload")));
        CopyListener upload = group -> {
            BackupPath object = target.fileOf(group);
            try (SeekableByteChannel file = local.fileOf(group).newByteChannel()) {
                object.store()
                        .write(object.key(), file.size(), ContentFile.of(file).content());
            }
            local.fileOf(group).deleteIfExists();
        };
        local.path().deleteAll();
        try (FileSystemDisk disk = new FileSystemDisk(local.path().local())) {
            copyAll(groups, disk, target, missing, upload);
            upload.onCopied(Groups.DEFAULT);
        } finally {
            local.path().deleteAll();
        }
        return target.path();
    }

    private interface CopyListener {
        void onCopied(String group) throws IOException;
    }

    /** Copies the groups, and writes the target's manifest. Adds the groups that supply no snapshot to {@code missing}, with the reasons. */
    private void copyAll(Groups groups, Disk disk, BackupSet target, Map<String, String> missing, CopyListener listener)
            throws IOException {
        List<String> copied = new ArrayList<>();
        GroupDirectory directory = copy(groups, Groups.DEFAULT, disk);
        Map<String, String> lastWrites = new TreeMap<>();
        for (GroupRecord group : directory.groups().values()) {
            if (group.isReady() && directory.shards().shardOf(group.name()) >= 0) {
                lastWrites.put(group.name(), lastWrite(groups, group.name()));
            }
        }
        for (GroupRecord group : directory.groups().values()) {
            if (!group.isReady()) {
                continue;
            }
            try {
                copy(groups, group.name(), disk);
                listener.onCopied(group.name());
                copied.add(group.name());
            } catch (GroupUnavailable e) {
                missing.put(group.name(), String.valueOf(e.getMessage()));
            }
            if (groups.list().stream().noneMatch(now -> now.id() == group.id())) {
                throw new IOException("the group '" + group.name() + "' was dropped meanwhile; try again");
            }
        }
        List<String> busyShards = copied.stream()
                .filter(group -> lastWrites.containsKey(group)
                        && !lastWrite(groups, group).equals(lastWrites.get(group)))
                .toList();
        target.writeManifest(copied, busyShards);
    }

    /** Returns a text that changes with each write to a group. It is an error's text if the group does not answer. */
    private static String lastWrite(Groups groups, String group) {
        try (Client client = LocalClient.withoutAudit(groups.client(group))) {
            Result barrier = client.send("barrier").toCompletableFuture().join();
            return barrier.isError()
                    ? barrier.toString()
                    : client.send("raft", "info", "last_write_index")
                            .toCompletableFuture()
                            .join()
                            .toString();
        }
    }

    /** Copies and verifies a new snapshot of a group, and returns the groups that it lists. */
    private GroupDirectory copy(Groups groups, String group, Disk disk) throws IOException {
        String name = BackupSet.fileName(group);
        try (Client client = LocalClient.withoutAudit(groups.client(group));
                Disk.File file = disk.open(name)) {
            List<String> fields = ((Result.Array) ask(client, group, "snapshot", "now"))
                    .elements().stream().map(Result::asString).toList();
            String id = fields.get(fields.indexOf("id") + 1);
            long size = Long.parseLong(fields.get(fields.indexOf("size") + 1));
            for (long at = 0; at < size; at += chunkBytes) {
                byte[] bytes = ((Result.Bulk) ask(client, group, "snapshot", "read", id, "range", at, at + chunkBytes))
                        .bytes();
                file.write(at, bytes, 0, bytes.length);
                if (FolderStore.isSyncDue(at, chunkBytes)) {
                    file.force();
                }
            }
            file.force();
            BackupFile.check(file, name);
            return BackupFile.readGroups(file, name);
        }
    }

    private static Result ask(Client client, String group, Object... arguments) throws IOException {
        Result result = client.send("raft", arguments).toCompletableFuture().join();
        if (result instanceof Result.Error error) {
            throw new GroupUnavailable("the group '" + group + "' has answered: " + error.message());
        }
        return result;
    }

    /** A failure of one group, as opposed to one of the folder. */
    private static final class GroupUnavailable extends IOException {
        private static final long serialVersionUID = 1L;

        GroupUnavailable(String message) {
            super(message);
        }
    }
}
