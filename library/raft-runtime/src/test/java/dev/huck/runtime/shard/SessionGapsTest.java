package dev.huck.runtime.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Command;
import dev.huck.runtime.cluster.SessionLimits;
import dev.huck.runtime.entry.SessionId;
import dev.huck.runtime.entry.SessionTag;
import dev.huck.runtime.session.SessionTable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SessionGapsTest {
    private static final SessionLimits LIMITS = SessionLimits.DEFAULT;

    /** A client pipelines commands to three shards. Commands and skips are lost, and the client changes its connection. */
    @Test
    void eachCommandRunsOnceAndInTheOrderOfItsShard() {
        for (int seed = 0; seed < 500; seed++) {
            Random random = new Random(seed);
            List<Integer> shardOf = random.ints(13, 0, 3).boxed().toList();
            List<SessionTable> shards =
                    Stream.generate(SessionTable::new).limit(3).toList();
            shards.forEach(shard -> shard.open(new SessionId(7, SessionId.NO_USER), 0, LIMITS));
            List<Long> executed = new ArrayList<>();
            TreeSet<Long> unanswered =
                    new TreeSet<>(LongStream.rangeClosed(1, 12).boxed().toList());
            SessionGaps gaps = new SessionGaps();
            int lossPercent = seed % 5 * 10;
            int rounds = 0;
            while (!unanswered.isEmpty()) {
                assertTrue(++rounds <= (lossPercent == 0 ? 1 : 200), "seed " + seed);
                gaps = random.nextBoolean() ? gaps : new SessionGaps();
                long first = unanswered.first();
                for (long number : List.copyOf(unanswered)) {
                    SessionTag tag = new SessionTag(7, number, first);
                    SessionTable shard = shards.get(shardOf.get((int) number));
                    Command skip = gaps.skipBefore(tag, shardOf.get((int) number));
                    if (skip != null && random.nextInt(100) >= lossPercent) {
                        shard.skip(SessionTag.parse(skip), skip.integer(5), LIMITS);
                    }
                    if (random.nextInt(100) < lossPercent) {
                        continue;
                    }
                    SessionTable.SessionVerdict verdict = shard.admit(tag, 0, LIMITS);
                    if (verdict instanceof SessionTable.ExecuteCommand) {
                        executed.add(number);
                        shard.storeReply(tag, new byte[] {1}, LIMITS);
                    }
                    if (verdict instanceof SessionTable.RejectCommand rejected) {
                        assertTrue(rejected.error().startsWith("GAP "), rejected.error());
                    } else if (random.nextInt(100) >= lossPercent) {
                        unanswered.remove(number);
                    }
                }
            }
            Comparator<Long> byShard = Comparator.comparing(number -> shardOf.get(number.intValue()));
            assertEquals(
                    LongStream.rangeClosed(1, 12).boxed().sorted(byShard).toList(),
                    executed.stream().sorted(byShard).toList(),
                    "seed " + seed);
            shards.forEach(shard -> assertEquals(shard.recomputeBytes(), shard.bytes()));
        }
    }
}
