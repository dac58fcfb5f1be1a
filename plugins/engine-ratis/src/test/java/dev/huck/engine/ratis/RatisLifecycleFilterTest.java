package dev.huck.engine.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.spi.FilterReply;
import dev.huck.server.logback.RatisLifecycleFilter;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.apache.ratis.protocol.exceptions.AlreadyClosedException;
import org.apache.ratis.protocol.exceptions.GroupMismatchException;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.junit.jupiter.api.Test;

/** Tests the server's log filter with Ratis's own exceptions, which that filter knows only by name. */
class RatisLifecycleFilterTest {
    private static FilterReply decide(String logger, Throwable thrown) {
        return new RatisLifecycleFilter()
                .decide(new LoggingEvent(
                        "", new LoggerContext().getLogger(logger), Level.ERROR, "Failed", thrown, null));
    }

    @Test
    void onlyRatisErrorsAboutStartingAndStoppedReplicasAreDropped() {
        String ratis = "org.apache.ratis.server.RaftServer$Division";
        for (Throwable expected : List.of(
                new ServerNotReadyException("starting"),
                new GroupMismatchException("deleted"),
                new CompletionException(new AlreadyClosedException("stopped")))) {
            assertEquals(FilterReply.DENY, decide(ratis, expected));
            assertEquals(FilterReply.NEUTRAL, decide("dev.huck.raft", expected));
        }
        assertEquals(FilterReply.NEUTRAL, decide(ratis, new IOException("No space left on device")));
    }
}
