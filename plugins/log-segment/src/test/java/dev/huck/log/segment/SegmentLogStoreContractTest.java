package dev.huck.log.segment;

import dev.huck.raft.api.spi.LogStoreProvider;
import dev.huck.raft.testkit.log.LogStoreContract;
import dev.huck.raft.testkit.log.LogStoreFaults;
import dev.huck.raft.testkit.log.WatchedStores;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs the log store contract against the segment store. This is the default store, so the contract's long tests run in
 * {@code .ci/run}.
 */
class SegmentLogStoreContractTest extends LogStoreContract {
    /** Segments are so small that injected crashes and failures hit every step of starting a new segment. */
    private static final int SMALL_SEGMENT_BYTES = 600;

    @Override
    protected LogStoreProvider provider() {
        return new SegmentLogStoreProvider();
    }

    @Override
    protected boolean isBrief() {
        return true;
    }

    @Override
    protected Optional<LogStoreFaults> faults() {
        return Optional.of(new SegmentFaultInjector());
    }

    @Override
    protected Optional<WatchedStores> watched() {
        return Optional.of((directory, durability, steps) -> SegmentLogStore.open(
                directory, durability, SMALL_SEGMENT_BYTES, new InstrumentedSegmentDisk(steps), Runnable::run));
    }

    @Override
    @Test
    @Tag("ci")
    public void damageToAnyRecordIsReportedOrDoesNoHarm() throws IOException {
        super.damageToAnyRecordIsReportedOrDoesNoHarm();
    }

    @Override
    @Test
    @Tag("ci")
    public void aCrashAtAnyStepLeavesTheStateAfterAPrefixOfTheChangesWithAllThatWasSynced() throws IOException {
        super.aCrashAtAnyStepLeavesTheStateAfterAPrefixOfTheChangesWithAllThatWasSynced();
    }

    @Override
    @Test
    @Tag("ci")
    public void aLogOfWhichEveryEntryIsDamagedKeepsItsEnds() throws IOException {
        super.aLogOfWhichEveryEntryIsDamagedKeepsItsEnds();
    }
}
