package dev.huck.raft.testkit.log;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.api.spi.LogStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** A change of a log, which can be applied to a store and to the expected contents. */
sealed interface LogChange {

    /** Applies the change to a store. */
    void applyTo(LogStore store) throws IOException;

    /** Applies the change to the expected contents. */
    void applyTo(LogContents contents);

    /** A call of {@link LogStore#append}. */
    record Append(List<LogEntry> entries) implements LogChange {
        @Override
        public void applyTo(LogStore store) throws IOException {
            store.append(entries);
        }

        @Override
        public void applyTo(LogContents contents) {
            contents.append(entries);
        }

        @Override
        public String toString() {
            return "append " + entries.get(0).index() + " to "
                    + entries.get(entries.size() - 1).index();
        }
    }

    /** A call of {@link LogStore#truncateSuffix}. */
    record TruncateSuffix(long from) implements LogChange {
        @Override
        public void applyTo(LogStore store) throws IOException {
            store.truncateSuffix(from);
        }

        @Override
        public void applyTo(LogContents contents) {
            contents.truncateSuffix(from);
        }
    }

    /** A call of {@link LogStore#truncatePrefix}. */
    record TruncatePrefix(long through) implements LogChange {
        @Override
        public void applyTo(LogStore store) throws IOException {
            store.truncatePrefix(through);
        }

        @Override
        public void applyTo(LogContents contents) {
            contents.truncatePrefix(through);
        }
    }

    /** A call of {@link LogStore#reset}. */
    record Reset(LogPosition base) implements LogChange {
        @Override
        public void applyTo(LogStore store) throws IOException {
            store.reset(base);
        }

        @Override
        public void applyTo(LogContents contents) {
            contents.reset(base);
        }
    }

    /** A call of {@link LogStore#sync}. */
    record Sync() implements LogChange {
        @Override
        public void applyTo(LogStore store) throws IOException {
            store.sync();
        }

        @Override
        public void applyTo(LogContents contents) {}
    }

    /** Calls of {@link LogStore#shrink} until nothing is left to reclaim. */
    record Shrink() implements LogChange {
        @Override
        public void applyTo(LogStore store) throws IOException {
            boolean more = true;
            while (more) {
                more = store.shrink();
            }
        }

        @Override
        public void applyTo(LogContents contents) {}
    }

    /** The size of random changes, and the percentage of them that are syncs. */
    enum ChangeSize {
        /** Up to 300 entries of up to 20,000 bytes; few syncs. */
        ANY(300, 20_000, 5),
        /** A few entries, rarely larger than a sector, for logs that are read often. */
        SMALL(5, 3_000, 20);

        private final int entries;
        private final int payload;
        private final int syncs;

        ChangeSize(int entries, int payload, int syncs) {
            this.entries = entries;
            this.payload = payload;
            this.syncs = syncs;
        }
    }

    /** Returns a valid random change. The same random numbers and contents give the same change. */
    static LogChange random(Random random, LogContents contents, ChangeSize size) {
        long base = contents.base().index();
        long last = contents.last().index();
        int count = (int) (last - base);
        if (random.nextInt(100) < size.syncs) {
            return new Sync();
        }
        int dice = random.nextInt(100);
        if (dice < 68 || (count == 0 && dice < 95)) {
            return new Append(randomEntries(random, contents.last(), size));
        }
        if (dice < 82) {
            return new TruncateSuffix(base + 1 + random.nextInt(count + 1));
        }
        if (dice < 95) {
            return new TruncatePrefix(base + random.nextInt(count + 1));
        }
        return dice < 98 ? new Shrink() : randomReset(random, contents.last());
    }

    private static List<LogEntry> randomEntries(Random random, LogPosition last, ChangeSize most) {
        int count = 1 + random.nextInt(random.nextInt(10) == 0 ? most.entries : Math.min(10, most.entries));
        long term = Math.max(1, last.term() + (random.nextInt(5) == 0 ? 1 : 0));
        List<LogEntry> entries = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            int bytes = random.nextInt(random.nextInt(20) == 0 ? most.payload : 100);
            byte[] payload = new byte[bytes];
            random.nextBytes(payload);
            entries.add(new LogEntry(last.index() + i, term, payload));
        }
        return entries;
    }

    private static Reset randomReset(Random random, LogPosition last) {
        long index = Math.max(0, last.index() + random.nextInt(2000) - 1000);
        return new Reset(index == 0 ? LogPosition.START : new LogPosition(index, last.term() + 1));
    }
}
