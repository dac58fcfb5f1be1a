package dev.huck.runtime.logging;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.AbstractLogger;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.spi.LocationAwareLogger;

/**
 * An SLF4J logger that one thread can mute, which SLF4J itself does not offer. A simulated cluster runs on one thread,
 * and would fill a user's test output with warnings about the injected faults. Thread-safe.
 */
public final class EngineLogger extends LegacyAbstractLogger {
    private static final long serialVersionUID = 1;
    private static final ThreadLocal<Boolean> IS_MUTED = ThreadLocal.withInitial(() -> false);

    /** Spares real nodes the thread-local lookup, which may allocate memory when the heap is full. */
    private static volatile boolean wasEverMuted;

    private final transient Logger delegate;

    private EngineLogger(Logger delegate) {
        this.delegate = delegate;
        this.name = delegate.getName();
    }

    public static Logger of(String name) {
        return new EngineLogger(LoggerFactory.getLogger(name));
    }

    public static Logger of(Class<?> type) {
        return of(type.getName());
    }

    /** Does work, and drops what the engine logs on the calling thread meanwhile. */
    public static <T> T muted(Supplier<T> work) {
        wasEverMuted = true;
        boolean before = IS_MUTED.get();
        IS_MUTED.set(true);
        try {
            return work.get();
        } finally {
            IS_MUTED.set(before);
        }
    }

    private static boolean isMuted() {
        return wasEverMuted && IS_MUTED.get();
    }

    @Override
    public boolean isTraceEnabled() {
        return delegate.isTraceEnabled() && !isMuted();
    }

    @Override
    public boolean isDebugEnabled() {
        return delegate.isDebugEnabled() && !isMuted();
    }

    @Override
    public boolean isInfoEnabled() {
        return delegate.isInfoEnabled() && !isMuted();
    }

    @Override
    public boolean isWarnEnabled() {
        return delegate.isWarnEnabled() && !isMuted();
    }

    @Override
    public boolean isErrorEnabled() {
        return delegate.isErrorEnabled() && !isMuted();
    }

    @Override
    protected String getFullyQualifiedCallerName() {
        return AbstractLogger.class.getName();
    }

    @Override
    protected void handleNormalizedLoggingCall(
            Level level,
            @Nullable Marker marker,
            String pattern,
            Object @Nullable [] arguments,
            @Nullable Throwable cause) {
        if (delegate instanceof LocationAwareLogger aware) {
            aware.log(marker, getFullyQualifiedCallerName(), level.toInt(), pattern, arguments, cause);
        } else {
            delegate.atLevel(level).setCause(cause).log(pattern, arguments == null ? new Object[0] : arguments);
        }
    }
}
