package dev.huck.raft.core.replica.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Options;
import dev.huck.runtime.cluster.Member;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SnapshotIntervalTest {
    private static final long MEGABYTE = 1 << 20;
    private static final Options OPTIONS = Options.builder().build();
    private static final List<Member> MEMBERS = LongStream.of(7, -3, 5)
            .mapToObj(id ->
                    new Member(id, "n" + id, "host:1", Member.VotingStatus.VOTER, Member.SupportedVersions.CURRENT))
            .toList();

    @ParameterizedTest
    @CsvSource({"-3, 4", "5, 5", "7, 6"})
    void membersTakeTheirFirstSnapshotsInTurn(long self, long sixths) {
        SnapshotInterval interval = new SnapshotInterval(OPTIONS, 0);
        interval.staggerFirst(MEMBERS, self);
        assertEquals(sixths, Math.round(6.0 * interval.bytes() / OPTIONS.snapshotEveryBytes()));
        interval.update(MEGABYTE, MEMBERS, self);
        assertEquals(OPTIONS.snapshotEveryBytes(), interval.bytes());
    }

    @ParameterizedTest
    @CsvSource({"-3, 30", "5, 60", "7, 90"})
    void membersDifferOnlyInTheFirstIntervalAfterALargeSnapshot(long self, long megabytes) {
        SnapshotInterval interval = new SnapshotInterval(OPTIONS, 0);
        assertFalse(interval.update(100 * MEGABYTE, MEMBERS, self));
        assertTrue(interval.update(180 * MEGABYTE, MEMBERS, self));
        assertEquals(megabytes * MEGABYTE, interval.bytes());
        assertTrue(interval.update(200 * MEGABYTE, MEMBERS, self));
        assertEquals(100 * MEGABYTE, interval.bytes());

        SnapshotInterval restarted = new SnapshotInterval(OPTIONS, 200 * MEGABYTE);
        assertFalse(restarted.update(200 * MEGABYTE, MEMBERS, self));
    }
}
