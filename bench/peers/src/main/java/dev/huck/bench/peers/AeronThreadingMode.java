package dev.huck.bench.peers;

import io.aeron.archive.ArchiveThreadingMode;
import io.aeron.driver.ThreadingMode;

/** How many threads Aeron's media driver and archive have. The consensus module and the service always have one each. */
enum AeronThreadingMode {
    /** Three threads each. This is Aeron's default. */
    DEDICATED,
    /** Two threads for the driver, and one for the archive. */
    SHARED_NETWORK,
    /** One thread each. */
    SHARED;

    ThreadingMode ofDriver() {
        return ThreadingMode.valueOf(name());
    }

    ArchiveThreadingMode ofArchive() {
        return this == DEDICATED ? ArchiveThreadingMode.DEDICATED : ArchiveThreadingMode.SHARED;
    }
}
