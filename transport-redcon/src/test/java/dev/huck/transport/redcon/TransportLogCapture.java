package dev.huck.transport.redcon;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.List;
import org.slf4j.LoggerFactory;

/** Captures the transport's log messages until it is closed. */
final class TransportLogCapture implements AutoCloseable {
    private final Logger logger = (Logger) LoggerFactory.getLogger("dev.huck.transport.redcon");
    private final ListAppender<ILoggingEvent> events = new ListAppender<>();

    TransportLogCapture() {
        events.start();
        logger.addAppender(events);
    }

    List<String> at(Level level) {
        synchronized (events) { // the appender holds the same lock while it adds an event
            return events.list.stream()
                    .filter(event -> event.getLevel() == level)
                    .map(ILoggingEvent::getFormattedMessage)
                    .toList();
        }
    }

    @Override
    public void close() {
        logger.detachAppender(events);
    }
}
