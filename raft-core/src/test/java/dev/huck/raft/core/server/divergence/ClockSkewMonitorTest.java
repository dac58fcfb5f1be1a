package dev.huck.raft.core.server.divergence;

import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.huck.raft.core.engine.StateDigestChannel;
import dev.huck.raft.core.model.message.DigestMessage;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Tests when a node warns about another member's clock. */
class ClockSkewMonitorTest {
    private long now = TimeUnit.SECONDS.toNanos(100);
    private final Logger log = (Logger) LoggerFactory.getLogger(ClockSkewMonitor.class);
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
    private final ClockSkewMonitor watch = new ClockSkewMonitor(new StateDigestChannel() {
        @Override
        public long self() {
            return 1;
        }

        @Override
        public String addressOf(long member) {
            return "host:" + member;
        }

        @Override
        public void send(String address, long member, DigestMessage message) {
            throw new AssertionError("it only listens");
        }
    });

    @BeforeEach
    void listen() {
        lines.start();
        log.addAppender(lines);
    }

    @AfterEach
    void stop() {
        log.detachAppender(lines);
    }

    private void reportClock(long member, long... aheadMillis) {
        for (long ahead : aheadMillis) {
            now += TimeUnit.SECONDS.toNanos(1);
            watch.compareClock(member, now + TimeUnit.MILLISECONDS.toNanos(ahead), now);
        }
    }

    @Test
    void queuedReportsThatArriveTogetherCauseNoWarning() {
        for (int secondsAgo = 11; secondsAgo >= 0; secondsAgo--) {
            watch.compareClock(2, now - TimeUnit.SECONDS.toNanos(secondsAgo), now);
        }
        assertEquals(List.of(), warnings());
    }

    /** Returns the first part of each logged warning. */
    private List<String> warnings() {
        return lines.list.stream()
                .map(line -> line.getFormattedMessage().split(":  *synchronise")[0])
                .toList();
    }

    @Test
    void singleDelayedReportCausesNoWarning() {
        reportClock(2, 0, -9_000, 0, -9_000, 2_000, -9_000);
        reportClock(3, -9_000);
        assertEquals(List.of(), warnings());
    }

    @Test
    void reportsWithVaryingDelaysCauseNoWarning() {
        reportClock(2, -9_000, -6_000, -7_500, -3_000, 0);
        assertEquals(List.of(), warnings());
    }

    @Test
    void skewedClockIsReportedOnceUntilItIsCorrected() {
        reportClock(2, -9_000, -9_001, -9_002, -9_003);
        reportClock(3, 5_000, 5_000);
        reportClock(2, 0, -7_000, -7_000);
        assertEquals(
                List.of(
                        "the clock of the member at host:2 is 9001 ms behind this node's",
                        "the clock of the member at host:3 is 5000 ms ahead of this node's",
                        "the clock of the member at host:2 is 7000 ms behind this node's"),
                warnings());
    }
}
