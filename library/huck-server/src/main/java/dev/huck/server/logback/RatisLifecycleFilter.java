package dev.huck.server.logback;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import java.io.InterruptedIOException;
import java.nio.channels.ClosedByInterruptException;
import java.util.Set;

/** Drops the errors that Ratis logs when a request meets a replica that is starting, stopping or deleted. The sender retries such a request. */
public final class RatisLifecycleFilter extends Filter<ILoggingEvent> {
    private static final Set<String> EXPECTED = Set.of(
            "org.apache.ratis.protocol.exceptions.AlreadyClosedException",
            "org.apache.ratis.protocol.exceptions.GroupMismatchException",
            "org.apache.ratis.protocol.exceptions.ServerNotReadyException",
            InterruptedException.class.getName(),
            InterruptedIOException.class.getName(),
            ClosedByInterruptException.class.getName());

    /** Creates a filter for an appender. */
    public RatisLifecycleFilter() {
        start();
    }

    @Override
    public FilterReply decide(ILoggingEvent event) {
        if (event.getLoggerName().startsWith("org.apache.ratis.")) {
            for (IThrowableProxy cause = event.getThrowableProxy(); cause != null; cause = cause.getCause()) {
                if (EXPECTED.contains(cause.getClassName())) {
                    return FilterReply.DENY;
                }
            }
        }
        return FilterReply.NEUTRAL;
    }
}
