package dev.huck.runtime.backup;

import static dev.huck.runtime.backup.ArchiveFixture.CLUSTER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.runtime.group.directory.GroupDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a retention of a week with a backup each day. The backup of day N covers the entry 10 N. */
class BackupRetentionTest {
    private static final Duration DAY = Duration.ofDays(1);
    private static final Duration WEEK = Duration.ofDays(7);

    @TempDir
    Path root;

    private ArchiveFixture archive;
    private long now;
    private final BackupRetention retention = new BackupRetention(DAY, WEEK, () -> now);

    @BeforeEach
    void createFolder() throws IOException {
        archive = new ArchiveFixture(
                ArchiveFolder.of(BackupPath.of(root), CLUSTER).local());
    }

    private void backUpDays(int first, int last, int daysAhead) throws IOException {
        for (int day = first; day <= last; day++) {
            archive.segment(1, 10L * day - 9, 10L * day);
            archive.backup(10L * day, Duration.ofDays(day + (long) daysAhead));
        }
    }

    private long oldestAfterRetention(Duration newestAge) throws IOException {
        retention.apply(archive.list(), 0, newestAge);
        long oldest = archive.backupIndexes().get(0);
        assertFalse(ArchiveRun.read(archive.list(), oldest + 1, entry -> true).isBroken());
        return oldest;
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 4_000_000_000_000L})
    void keepsWhatTheWholePeriodNeedsWhateverTheFilesTimesAre(long fileMillis) throws IOException {
        backUpDays(1, 12, 0);
        Path gone = archive.segment(2, 1, 35);
        List<Path> kept = List.of(archive.segment(3, 1, 45), Files.createFile(archive.folder.resolve("notes.log")));
        for (Path file : ArchiveFiles.sorted(archive.folder)) {
            Files.setLastModifiedTime(file, FileTime.fromMillis(fileMillis));
        }
        assertEquals(40, oldestAfterRetention(Duration.ZERO));
        assertFalse(Files.exists(gone));
        assertFalse(Files.exists(ArchiveFolder.segment(BackupPath.of(archive.folder), CLUSTER, 31, 1)
                .file()
                .local()));
        kept.forEach(file -> assertTrue(Files.exists(file), file::toString));
    }

    @Test
    void jumpOfAllClocksByYearsExpiresNothing() throws IOException {
        backUpDays(1, 6, 0);
        backUpDays(7, 9, 3_000);
        assertEquals(10, oldestAfterRetention(Duration.ZERO));
    }

    @Test
    void groupThatIsSeldomWrittenToKeepsAboutAsManyBackupsAsABusyOne() throws IOException {
        for (int day = 1; day <= 20; day++) {
            backUpDays(day, day, 30 * day);
        }
        assertEquals(110, oldestAfterRetention(Duration.ZERO));
    }

    @Test
    void threeIntactBackupsAndTheirLogStayHoweverOldTheyAre() throws IOException {
        backUpDays(1, 6, 0);
        Path damaged = archive.list().backups().get(4).file().local();
        Files.write(damaged, Arrays.copyOf(Files.readAllBytes(damaged), (int) Files.size(damaged) - 1));
        assertEquals(30, oldestAfterRetention(Duration.ofDays(1_000)));
    }

    @Test
    void temporaryFileIsDeletedOnceItHasNotGrownForAnHour() throws IOException {
        Path abandoned = Files.createFile(
                BackupRetention.temporaryFile(BackupPath.of(archive.folder), 1).local());
        Path growing = Files.createFile(
                BackupRetention.temporaryFile(BackupPath.of(archive.folder), 2).local());
        retention.apply(archive.list(), 0, Duration.ZERO);
        assertTrue(Files.exists(abandoned));
        Files.writeString(growing, "more");
        now += DAY.toNanos();
        retention.apply(archive.list(), 0, Duration.ZERO);
        assertFalse(Files.exists(abandoned));
        assertTrue(Files.exists(growing));
    }

    @Test
    void abandonedHistoryStaysUntilNodesHaveRunForThePeriodAndTheCurrentOneHasABackup() throws IOException {
        backUpDays(1, 1, 0);
        History current = History.current(BackupPath.of(root), CLUSTER).beginNext("test");
        for (int run = 0; run < 2; run++) {
            List<FormerArchives> nodes =
                    List.of(new FormerArchives(DAY, WEEK, () -> now), new FormerArchives(DAY, WEEK, () -> now));
            for (int day = 0; day <= 3; day++, now += DAY.toNanos()) {
                for (FormerArchives node : nodes) {
                    node.deleteExpired(current, GroupDirectory.EMPTY);
                }
            }
        }
        Path backup = new ArchiveFixture(current.folder().local()).backup(5, DAY);
        FormerArchives node = new FormerArchives(DAY, WEEK, () -> now);
        node.deleteExpired(current, GroupDirectory.EMPTY);
        assertEquals(List.of(10L), archive.backupIndexes());

        now += 2 * DAY.toNanos();
        byte[] intact = Files.readAllBytes(backup);
        Files.writeString(backup, "damaged");
        node.deleteExpired(current, GroupDirectory.EMPTY);
        assertEquals(List.of(10L), archive.backupIndexes());
        Files.write(backup, intact);
        node.deleteExpired(current, GroupDirectory.EMPTY);
        assertFalse(Files.exists(archive.folder));
    }
}
