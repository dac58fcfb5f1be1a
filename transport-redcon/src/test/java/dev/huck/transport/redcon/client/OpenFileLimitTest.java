package dev.huck.transport.redcon.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.huck.transport.redcon.TransportFixture;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class OpenFileLimitTest {
    private final Logger log = (Logger) LoggerFactory.getLogger(OpenFileLimit.class);
    private final ListAppender<ILoggingEvent> said = new ListAppender<>();

    @BeforeEach
    void listen() {
        said.start();
        log.addAppender(said);
    }

    @AfterEach
    void listenNoMore() {
        log.detachAppender(said);
    }

    @Test
    void clientLimitReservesDescriptorsForTheNodeAndLogsAWarning() {
        assertEquals(42, OpenFileLimit.maxClients(10_000, 256, 70));
        assertEquals(
                List.of("accepting at most 42 clients instead of 10000 (--max-connections): the limit on open files is"
                        + " 256, and the node needs some itself; raise that limit (ulimit -n)"),
                said.list.stream().map(ILoggingEvent::getFormattedMessage).toList());
    }

    @Test
    void transportUsesTheOpenFileLimitOfItsProcess() throws IOException {
        try (TransportFixture served =
                new TransportFixture(TransportFixture.options().maxConnections(Integer.MAX_VALUE), true)) {
            assertEquals("+PONG\r\n", served.exchange("PING\r\n"));
        }
        boolean limited = OpenFileLimit.maxClients(Integer.MAX_VALUE, 0) < Integer.MAX_VALUE;
        assertEquals(limited ? 2 : 0, said.list.size(), "once at its start, and once for this test");
    }

    @Test
    void clientLimitIsUnchangedIfThereAreEnoughDescriptors() {
        assertEquals(10_000, OpenFileLimit.maxClients(10_000, 20_000, 70));
        assertEquals(List.of(), said.list);
    }

    @Test
    void veryLowOpenFileLimitStillAllowsOneClient() {
        assertEquals(1, OpenFileLimit.maxClients(10_000, 100, 70));
    }

    @Test
    void softLimitIsParsedFromProcLimits() {
        String head = "Limit                     Soft Limit           Hard Limit           Units     ";
        assertEquals(
                256,
                OpenFileLimit.parseLimit(List.of(head, "Max open files            256                  4096  files")));
        assertEquals(
                Long.MAX_VALUE,
                OpenFileLimit.parseLimit(List.of(head, "Max open files            unlimited  unlimited ")));
        assertEquals(Long.MAX_VALUE, OpenFileLimit.parseLimit(List.of(head)));
    }
}
