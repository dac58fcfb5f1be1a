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
    private final Logger log = (Logger) LoggerFactory.getLogger(ClientRegistry.class);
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
    void clientLimitReservesMoreDescriptorsForANodeWithMoreFiles() {
        assertEquals(25, OpenFileLimit.maxClients(256, 70));
        assertEquals(380, OpenFileLimit.maxClients(1024, 400));
    }

    @Test
    void transportUsesTheOpenFileLimitOfItsProcess() throws IOException {
        try (TransportFixture served =
                new TransportFixture(TransportFixture.options().maxConnections(Integer.MAX_VALUE), true)) {
            assertEquals("+PONG\r\n", served.exchange("PING\r\n"));
        }
        boolean limited = OpenFileLimit.maxClients(0) < Integer.MAX_VALUE;
        assertEquals(limited ? 1 : 0, said.list.size());
    }

    @Test
    void veryLowOpenFileLimitStillAllowsOneClient() {
        assertEquals(1, OpenFileLimit.maxClients(100, 70));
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
