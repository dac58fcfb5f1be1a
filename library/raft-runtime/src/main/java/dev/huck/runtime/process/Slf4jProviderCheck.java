package dev.huck.runtime.process;

import java.io.PrintStream;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.ILoggerFactory;
import org.slf4j.helpers.NOPLoggerFactory;

/** Warns when SLF4J has no logging provider, so that log output would be discarded. */
public final class Slf4jProviderCheck {
    private static final AtomicBoolean WARNED = new AtomicBoolean();

    private Slf4jProviderCheck() {}

    /**
     * Prints a warning, once per process, if SLF4J discards all output: warnings about a failing or full disk would be
     * missed.
     *
     * @param loggers the logger factory that SLF4J has found
     */
    public static void check(ILoggerFactory loggers, PrintStream errors) {
        if (loggers instanceof NOPLoggerFactory && WARNED.compareAndSet(false, true)) {
            errors.println("huck: no SLF4J provider found, so this node's warnings (about its disk, its data and its"
                    + " cluster) are lost. Add one, such as ch.qos.logback:logback-classic");
        }
    }
}
