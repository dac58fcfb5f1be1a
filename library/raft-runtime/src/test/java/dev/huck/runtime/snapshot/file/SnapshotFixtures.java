package dev.huck.runtime.snapshot.file;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.cluster.SessionLimits;
import dev.huck.runtime.snapshot.file.SnapshotStore.SnapshotInfo;
import dev.huck.runtime.testing.PowerLossDisk;
import java.io.IOException;
import java.util.List;

/** Shared helpers for the tests of snapshot files. The state in the snapshot at index i begins with the number i. */
final class SnapshotFixtures {
    static final int KEPT = 2;
    /** Enough numbers to fill more than one block of a snapshot file. */
    static final int MANY = 20_000;

    static final Configuration CONFIGURATION = new Configuration(
            5,
            List.of(new Member(-7, "a", "127.0.0.1:7481", Member.VotingStatus.VOTER, Member.SupportedVersions.CURRENT)),
            new Configuration.Settings(Durability.MEDIUM, 1, 2, 3, 4, SessionLimits.DEFAULT));

    private SnapshotFixtures() {}

    static LogPosition at(long index) {
        return new LogPosition(index, 1 + index / 100);
    }

    static SnapshotInfo save(SnapshotStore files, long index, int count) throws IOException {
        return files.save(
                at(index), CONFIGURATION, stamp(index), digest(index), NumberSequenceMachine.snapshot(index, count));
    }

    static long stamp(long index) {
        return 1_000 + index;
    }

    static long digest(long index) {
        return -7 * index;
    }

    static String restored(SnapshotStore files, SnapshotInfo info) throws IOException {
        NumberSequenceMachine machine = new NumberSequenceMachine();
        files.restore(info, machine::restore);
        return machine.toString();
    }

    static List<Long> indexes(SnapshotStore files) {
        return files.all().stream().map(info -> info.position().index()).toList();
    }

    /** Returns the content of a snapshot file as another node would have written it. */
    static byte[] file(long index, int count) throws IOException {
        PowerLossDisk disk = new PowerLossDisk(index);
        try (SnapshotStore files = SnapshotStore.open(disk, KEPT)) {
            return disk.content(save(files, index, count).name());
        }
    }
}
