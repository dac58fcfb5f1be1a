package dev.huck.log.chronicle;

import dev.huck.raft.api.spi.LogStoreProvider;
import dev.huck.raft.testkit.log.LogStoreContract;
import dev.huck.raft.testkit.log.LogStoreFaults;
import dev.huck.raft.testkit.log.WatchedStores;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;

/** Runs the log store contract against the Chronicle store. */
@Tag("long")
class ChronicleLogStoreContractTest extends LogStoreContract {
    @Override
    protected LogStoreProvider provider() {
        return new ChronicleLogStoreProvider();
    }

    @Override
    protected List<String> jvmOptions() {
        return ChildJvmCommandLines.shippedFlags();
    }

    @Override
    protected boolean isBrief() {
        return true;
    }

    @Override
    protected Optional<LogStoreFaults> faults() {
        return Optional.of(new ChronicleFaultInjector());
    }

    @Override
    protected Optional<WatchedStores> watched() {
        return Optional.of((directory, durability, steps) -> ChronicleLogStore.open(
                directory, new InstrumentedChronicleDisk(steps), ChronicleLogStoreProvider.segmentBytes()));
    }
}
