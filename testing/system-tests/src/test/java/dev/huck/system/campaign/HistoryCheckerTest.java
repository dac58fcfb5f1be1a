package dev.huck.system.campaign;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.system.campaign.HistoryChecker.CheckResult;
import dev.huck.system.campaign.RecordedOperation.CommandType;
import dev.huck.system.campaign.RecordedOperation.Completion;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that the history checker finds anomalies, both in short hand-written histories and in long generated ones. */
class HistoryCheckerTest {
    private static final long NEVER = Long.MAX_VALUE;

    private static RecordedOperation done(CommandType kind, String value, long called, long returned, String output) {
        return new RecordedOperation(0, "n", kind, "k", value, called, returned, Completion.DONE, output);
    }

    private static RecordedOperation unknown(CommandType kind, String value, long called) {
        return new RecordedOperation(0, "n", kind, "k", value, called, NEVER, Completion.UNKNOWN, "");
    }

    private static RecordedOperation read(long called, long returned, String output) {
        return done(CommandType.GET, "", called, returned, output);
    }

    private static void assertNoViolation(RecordedOperation... history) {
        assertEquals(new CheckResult(0, 0, List.of()), HistoryChecker.check(List.of(history)));
    }

    private static void assertFound(int lost, int stale, RecordedOperation... history) {
        CheckResult findings = HistoryChecker.check(List.of(history));
        assertEquals(lost, findings.lost(), findings::toString);
        assertEquals(stale, findings.stale(), findings::toString);
        assertTrue(
                findings.violations().stream().anyMatch(violation -> violation.contains("NOT_LINEARIZABLE")),
                findings::toString);
    }

    @Test
    void sequentialWritesAndReadsAreLinearizable() {
        assertNoViolation(
                done(CommandType.SET, "a", 1, 2, ""),
                read(3, 4, "a"),
                done(CommandType.SET, "b", 5, 6, ""),
                read(7, 8, "b"));
    }

    @Test
    void writeWithUnknownOutcomeMayOrMayNotTakeEffect() {
        assertNoViolation(done(CommandType.SET, "a", 1, 2, ""), unknown(CommandType.SET, "b", 3), read(5, 6, "a"));
        assertNoViolation(
                done(CommandType.SET, "a", 1, 2, ""),
                unknown(CommandType.SET, "b", 3),
                read(5, 6, "a"),
                read(7, 8, "b"));
        assertNoViolation(done(CommandType.INCR, "", 1, 2, "1"), unknown(CommandType.INCR, "", 3), read(5, 6, "2"));
    }

    @Test
    void readOverlappingAWriteMaySeeOldOrNewValue() {
        assertNoViolation(done(CommandType.SET, "a", 1, 10, ""), read(2, 3, ""), read(4, 5, "a"), read(11, 12, "a"));
    }

    @Test
    void checkerFindsLostWrite() {
        assertFound(1, 0, done(CommandType.SET, "a", 1, 2, ""), done(CommandType.SET, "b", 3, 4, ""), read(5, 6, "a"));
        assertFound(1, 0, done(CommandType.SET, "a", 1, 2, ""), read(5, 6, ""));
    }

    @Test
    void checkerFindsLostAppend() {
        assertFound(
                1,
                0,
                done(CommandType.APPEND, "<1>", 1, 2, "3"),
                done(CommandType.APPEND, "<2>", 3, 4, "6"),
                read(5, 6, "<1>"));
    }

    @Test
    void checkerFindsLostIncrement() {
        assertFound(
                1, 0, done(CommandType.INCR, "", 1, 2, "1"), done(CommandType.INCR, "", 3, 4, "2"), read(5, 6, "1"));
    }

    @Test
    void checkerFindsDuplicatedIncrement() {
        assertFound(
                0, 0, done(CommandType.INCR, "", 1, 2, "1"), done(CommandType.INCR, "", 3, 4, "3"), read(5, 6, "3"));
        assertFound(0, 0, done(CommandType.INCR, "", 1, 2, "1"), unknown(CommandType.INCR, "", 3), read(5, 6, "3"));
    }

    @Test
    void checkerFindsStaleRead() {
        assertFound(
                0,
                1,
                done(CommandType.SET, "a", 1, 2, ""),
                done(CommandType.SET, "b", 3, 4, ""),
                read(5, 6, "a"),
                read(7, 8, "b"));
        assertFound(0, 1, done(CommandType.INCR, "", 1, 2, "1"), read(3, 4, ""), read(5, 6, "1"));
        assertFound(0, 1, done(CommandType.APPEND, "<1>", 1, 2, "3"), read(3, 4, ""), read(5, 6, "<1>"));
    }

    @Test
    void checkerFindsReadOfOldValueAfterReadOfNewValue() {
        // Either value may be read while the write is in flight, but not the old value after the new value.
        assertFound(0, 0, done(CommandType.SET, "a", 1, 10, ""), read(2, 3, "a"), read(4, 5, ""), read(11, 12, "a"));
    }

    @Test
    void checkerFindsReadOfValueThatWasNeverWritten() {
        assertFound(1, 0, done(CommandType.SET, "a", 1, 2, ""), read(5, 6, "refused"));
    }

    @Test
    void historyWithoutFinalReadIsAViolation() {
        CheckResult findings = HistoryChecker.check(List.of(read(1, 2, ""), done(CommandType.SET, "a", 1, 4, "")));
        assertFalse(findings.violations().isEmpty());
    }

    @Test
    void savedHistoryIsReadBackUnchanged(@TempDir Path folder) throws IOException {
        OperationHistory history = new OperationHistory();
        history.add(done(CommandType.APPEND, "<1>", -5, 2, "3"));
        history.add(unknown(CommandType.INCR, "", 3));
        history.add(read(7, 8, ""));
        history.write(folder.resolve("kept").resolve("h.tsv"));
        assertEquals(
                history.calls(), OperationHistory.read(folder.resolve("kept").resolve("h.tsv")));
    }

    /** An anomaly that the test inserts into a generated history. */
    enum Anomaly {
        LOST_WRITE,
        STALE_READ,
        DUPLICATED_INCREMENT
    }

    @ParameterizedTest
    @EnumSource
    @Tag("ci")
    void checkerFindsAnomalyInLongConcurrentHistory(Anomaly anomaly) {
        for (int seed = 0; seed < 20; seed++) {
            List<RecordedOperation> history =
                    generateHistory(anomaly == Anomaly.DUPLICATED_INCREMENT ? CommandType.INCR : CommandType.SET, seed);
            assertEquals(new CheckResult(0, 0, List.of()), HistoryChecker.check(history), "seed " + seed);
            int victim = 600 + new Random(seed).nextInt(100);
            RecordedOperation last = history.get(history.size() - 1);
            switch (anomaly) {
                case LOST_WRITE ->
                    history.set(
                            history.size() - 1,
                            read(
                                    last.called(),
                                    last.returned(),
                                    history.get(victim).value()));
                case STALE_READ ->
                    history.add(read(
                            last.called() - 2,
                            last.called() - 1,
                            history.get(victim).value()));
                case DUPLICATED_INCREMENT -> {
                    for (int i = victim; i < history.size(); i++) {
                        RecordedOperation call = history.get(i);
                        String output = "" + (Long.parseLong(call.output()) + 1);
                        history.set(i, done(call.kind(), "", call.called(), call.returned(), output));
                    }
                }
            }
            CheckResult findings = HistoryChecker.check(history);
            assertTrue(
                    findings.violations().stream().anyMatch(violation -> violation.contains("NOT_LINEARIZABLE")),
                    "seed " + seed + " " + findings.violations());
            assertEquals(anomaly == Anomaly.LOST_WRITE, findings.lost() > 0, "seed " + seed);
            assertEquals(anomaly == Anomaly.STALE_READ ? 1 : 0, findings.stale(), "seed " + seed);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"SET", "INCR"})
    void checkerFindsAnomalyAmongManyWritesWithUnknownOutcome(CommandType kind) {
        List<RecordedOperation> history = generateHistory(kind, 1);
        for (int i = 0; i < 40; i++) {
            history.add(unknown(kind, kind == CommandType.SET ? "open" + i : "", 100 + i));
        }
        assertEquals(new CheckResult(0, 0, List.of()), HistoryChecker.check(history));
        history.add(read(19_000, 19_001, kind == CommandType.SET ? "v500" : "500"));
        CheckResult findings = HistoryChecker.check(history);
        assertTrue(
                findings.violations().stream().anyMatch(violation -> violation.contains("NOT_LINEARIZABLE")),
                findings::toString);
    }

    /** Generates a thousand overlapping writes that take effect in order, and a final read of the last value. */
    private static List<RecordedOperation> generateHistory(CommandType kind, int seed) {
        Random random = new Random(seed);
        List<RecordedOperation> history = new ArrayList<>();
        for (int i = 1; i <= 1_000; i++) {
            long at = i * 10L;
            long called = at - 1 - random.nextInt(40);
            long returned = at + 1 + random.nextInt(40);
            history.add(
                    kind == CommandType.INCR
                            ? done(kind, "", called, returned, "" + i)
                            : done(kind, "v" + i, called, returned, ""));
        }
        history.add(read(20_000, 20_001, kind == CommandType.INCR ? "1000" : "v1000"));
        return history;
    }
}
