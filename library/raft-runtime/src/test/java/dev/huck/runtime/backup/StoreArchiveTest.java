package dev.huck.runtime.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.spi.BackupStore;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how an archive in a {@link BackupStore} differs from one in a folder. */
class StoreArchiveTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    @TempDir
    Path folder;

    private final ArchiveQueue queue = new ArchiveQueue(1 << 24);
    private BackupPath store;
    private LogArchiver archiver;

    @BeforeEach
    void open() {
        store = BackupPath.parse("file://" + folder.resolve("store"));
        archiver = new LogArchiver(store, ArchiveFixture.CLUSTER, 1, Duration.ofDays(1), queue, List::of);
    }

    private void archive(long first, long last) throws IOException {
        queue.add(ArchiveFixture.entries(first, last, 1, 0));
        archiver.flush(0, ArchiveProgress.Confirmation.NONE, true);
    }

    private void assertSegments(long last, Long... firsts) throws IOException {
        ArchiveFolder archive = ArchiveFolder.list(store);
        assertEquals(
                List.of(firsts),
                archive.segments().stream().map(ArchiveSegment::first).toList());
        assertEquals(new ArchiveRun(last + 1, 0, false, List.of()), ArchiveRun.read(archive, 1, entry -> true));
    }

    @Test
    void segmentIsWrittenAgainOnlyWhileItIsSmall() throws IOException {
        archive(1, 2);
        archive(3, 8_000);
        archive(8_001, 8_002);
        assertSegments(8_002, 1L, 8_001L);
    }

    @Test
    void segmentWhoseWriteHasFailedIsNeverExtended() throws IOException {
        archive(1, 0);
        Path obstacle = Files.createDirectories(
                ArchiveFolder.segment(BackupPath.of(folder.resolve("store")), ArchiveFixture.CLUSTER, 1, 1)
                        .file()
                        .local());
        assertThrows(IOException.class, () -> archive(1, 2));
        Files.delete(obstacle);
        archive(3, 4);
        assertSegments(4, 1L, 3L);
    }

    @Test
    void gapIsFoundWithoutReadingTheLog() throws IOException {
        archive(1, 5);
        assertEquals(0, SkipMarkers.endOfLastGap(ArchiveFolder.list(store), 0));
        archive(9, 12);
        assertEquals(8, SkipMarkers.endOfLastGap(ArchiveFolder.list(store), 0));
        assertEquals(0, SkipMarkers.endOfLastGap(ArchiveFolder.list(store), 8));
    }

    @Test
    void listingBackStopsNearTheWantedIndex() throws IOException {
        ArchiveFixture fixture = new ArchiveFixture(folder.resolve("store"));
        for (long first = 1; first < 100_000; first += 1000) {
            fixture.segment(1, first, first);
        }
        ArchiveFolder listed = ArchiveFolder.listBack(
                store, ArchiveFixture.CLUSTER, 99_500, found -> found.segments().size() > 1);
        assertEquals(
                List.of(96_001L, 97_001L, 98_001L, 99_001L),
                listed.segments().stream().map(ArchiveSegment::first).toList());
    }

    @Test
    void objectWhoseWriteWasRetriedIsNeverExtended() throws IOException {
        BackupStore retrying = (BackupStore) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {BackupStore.class}, (proxy, write, arguments) -> false);
        GrowingObject object = new GrowingObject(retrying, "log");
        assertEquals(1, object.append(List.of(new byte[1])));
        assertTrue(object.isFull());
    }

    private ConfirmedTime confirmAt(long second) throws IOException {
        ProgressFile progress = new ProgressFile(store, ArchiveFixture.CLUSTER, 1);
        progress.put(new ArchiveProgress(
                ArchiveFixture.CLUSTER, 1, 5, new ArchiveProgress.Confirmation(5, second * SECOND)));
        progress.write();
        return ConfirmedTime.of(ArchiveFolder.open(store));
    }

    @Test
    void onlyAGroupThatWasSeenIdleMayEndMinutesEarly() throws IOException {
        archive(1, 5);
        assertEquals(UploadSchedule.PERIOD_NANOS, confirmAt(6).delay());
        assertEquals(new ConfirmedTime(5, 25 * SECOND, 0, UploadSchedule.IDLE_PERIOD_NANOS), confirmAt(25));
        assertEquals(
                0,
                ConfirmedTime.of(ArchiveFolder.open(BackupPath.of(folder.resolve("store"))))
                        .delay());
    }

    private static List<Integer> rounds(int seconds, UploadSchedule.Need need, boolean isFailing) {
        UploadSchedule schedule = new UploadSchedule(0);
        return IntStream.range(0, seconds)
                .filter(at -> schedule.beginsRound(at * SECOND, need, isFailing))
                .boxed()
                .toList();
    }

    @Test
    void slowRoundIsFollowedByTwoMore() {
        UploadSchedule schedule = new UploadSchedule(0);
        assertTrue(schedule.beginsRound(0, UploadSchedule.Need.NOW, false));
        assertTrue(schedule.beginsRound(40 * SECOND, UploadSchedule.Need.NONE, false));
        assertTrue(schedule.beginsRound(50 * SECOND, UploadSchedule.Need.NONE, false));
    }

    @Test
    void idleNodesAndFailingStoresHaveFewRounds() {
        assertEquals(List.of(0, 10, 20, 320, 620), rounds(700, UploadSchedule.Need.NONE, false));
        assertEquals(List.of(0, 10, 20, 30), rounds(40, UploadSchedule.Need.NEXT_PERIOD, false));
        assertEquals(List.of(0, 10, 20, 30), rounds(40, UploadSchedule.Need.NOW, true));
        assertEquals(List.of(0, 1, 2), rounds(3, UploadSchedule.Need.NOW, false));
    }

    @Test
    void storeThatCannotBeAskedIsNotTakenForEmpty() throws IOException {
        Files.createSymbolicLink(folder.resolve("loop"), folder.resolve("loop"));
        assertThrows(HuckException.class, BackupPath.parse("file://" + folder.resolve("loop"))::exists);
    }

    @Test
    void pathOfAUrlNamesTheSamePlace() {
        assertEquals(store, BackupPath.of(Path.of(store.toString())));
        assertTrue(store.isInStore());
    }
}
