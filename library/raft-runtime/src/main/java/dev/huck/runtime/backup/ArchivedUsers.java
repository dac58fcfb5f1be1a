package dev.huck.runtime.backup;

import dev.huck.raft.api.Command;
import dev.huck.runtime.entry.EntryCommandReader;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.env.Disk;
import dev.huck.runtime.logging.EngineLogger;
import dev.huck.runtime.machine.InternalLogCommands;
import dev.huck.runtime.machine.ReplicatedClientState;
import dev.huck.runtime.snapshot.file.BackupFile;
import dev.huck.runtime.snapshot.file.CorruptSnapshotException;
import dev.huck.runtime.user.AclRuleException;
import dev.huck.runtime.user.AclUserTable;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;

/**
 * The newest users that the default group's archive knows. A restore to an earlier point gets these users, so that it revives no
 * password or right that was revoked later.
 */
final class ArchivedUsers {
    private static final Logger LOG = EngineLogger.of("dev.huck.raft");

    private AclUserTable newest;

    private ArchivedUsers(AclUserTable base) {
        this.newest = base;
    }

    /** Reads the users of the newest backup that can be read, and applies all later changes, even those behind a gap. */
    static ArchivedUsers atEndOf(ArchiveFolder home) throws IOException {
        List<ArchiveFolder.Backup> backups = home.backups();
        for (int i = backups.size() - 1; i >= 0; i--) {
            ArchiveFolder.Backup backup = backups.get(i);
            try (Disk.File file = new BackupSource(backup.file()).open()) {
                DataInputStream in = new DataInputStream(
                        BackupFile.content(file, backup.file().toString()));
                ArchivedUsers users =
                        new ArchivedUsers(ReplicatedClientState.read(in).users().get());
                ArchiveRun.readAcrossGaps(home, backup.index() + 1, entry -> {
                    users.apply(entry.payload());
                    return true;
                });
                return users;
            } catch (CorruptSnapshotException e) {
                LOG.warn("{}; the users are taken from the backup before it, and from the log", e.getMessage());
            }
        }
        throw new IOException("all its full backups are damaged");
    }

    private void apply(byte[] payload) {
        if (LogEntryCodec.type(payload) != LogEntryCodec.COMMANDS) {
            return;
        }
        EntryCommandReader calls = LogEntryCodec.reader(payload);
        while (calls.next()) {
            Command command = calls.command();
            try {
                if (calls.isEngineCommand() && InternalLogCommands.isUserChange(command)) {
                    newest = InternalLogCommands.changeUsers(newest, command);
                }
            } catch (AclRuleException refused) {
                // The cluster has refused this change too.
            }
        }
    }

    /** Returns the newest users, and logs the names of those that differ from the users at the restored point. */
    AclUserTable replace(AclUserTable atPoint) {
        Set<String> changed = new TreeSet<>(atPoint.users().keySet());
        changed.addAll(newest.users().keySet());
        changed.removeIf(name -> String.valueOf(atPoint.get(name)).equals(String.valueOf(newest.get(name))));
        if (!changed.isEmpty()) {
            LOG.warn(
                    "the users {} were created, changed or deleted after the restored point, and are as the archive"
                            + " last knew them; see ACL LIST",
                    changed);
        }
        return newest;
    }
}
