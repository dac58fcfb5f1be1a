package dev.huck.raft.core.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.huck.raft.core.contract.Mail;
import dev.huck.raft.core.message.Comparison;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Tests when a node warns about another member's clock. */
class ClockWatchTest {
    private final Logger log = (Logger) LoggerFactory.getLogger(ClockWatch.class);
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
    private final ClockWatch watch = new ClockWatch(new Mail() {
        @Override
        public long self() {
            return 1;
        }

        @Override
        public String addressOf(long member) {
            return "host:" + member;
        }

        @Override
        public void send(String address, long member, Comparison message) {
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

    private void told(long member, long... aheadMillis) {
        for (long ahead : aheadMillis) {
            watch.told(member, TimeUnit.MILLISECONDS.toNanos(100_000 + ahead), TimeUnit.SECONDS.toNanos(100));
        }
    }

    /** Returns the first part of each logged warning. */
    private List<String> warnings() {
        return lines.list.stream()
                .map(line -> line.getFormattedMessage().split(":  *synchronise")[0])
                .toList();
    }

    @Test
    void aReportThatWasDelayedIsNoWrongClock() {
        told(2, 0, -9_000, 0, -9_000, 2_000, -9_000);
        told(3, -9_000);
        assertEquals(List.of(), warnings());
    }

    @Test
    void aWrongClockIsNamedOnceUntilItIsRight() {
        told(2, -9_000, -9_001, -9_002, -9_003);
        told(3, 5_000, 5_000);
        told(2, 0, -7_000, -7_000);
        assertEquals(
                List.of(
                        "the clock of the member at host:2 is 9001 ms behind this node's",
                        "the clock of the member at host:3 is 5000 ms ahead of this node's",
                        "the clock of the member at host:2 is 7000 ms behind this node's"),
                warnings());
    }
}
