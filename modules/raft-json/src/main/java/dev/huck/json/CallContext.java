package dev.huck.json;

import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.WriteContext;
import org.jspecify.annotations.Nullable;

/**
 * Gives the implementation of a {@linkplain Machines#of typed service} the context of the running call:
 *
 * <pre>{@code
 * Instant now = CallContext.read().now();
 * int winner = CallContext.write().random().nextInt(names.size());
 * }</pre>
 *
 * <p>Do not keep a context after the call.
 */
public final class CallContext {
    private static final ThreadLocal<CallContext> CURRENT = ThreadLocal.withInitial(CallContext::new);

    private @Nullable ReadContext read;
    private @Nullable WriteContext write;

    private CallContext() {}

    /**
     * Returns the context of the running read or write.
     *
     * @return the context, with the replicated time
     * @throws IllegalStateException if no method of a service is running on this thread
     */
    public static ReadContext read() {
        ReadContext context = CURRENT.get().read;
        if (context == null) {
            throw new IllegalStateException("a context exists only while a node runs a @Read or @Write method");
        }
        return context;
    }

    /**
     * Returns the context of the running write.
     *
     * @return the context, with time, random numbers and the version in use, which are the same on every node; it also
     *     publishes messages
     * @throws IllegalStateException if no write is running on this thread
     */
    public static WriteContext write() {
        WriteContext context = CURRENT.get().write;
        if (context == null) {
            throw new IllegalStateException("a write's context exists only while a node runs a @Write method");
        }
        return context;
    }

    /** Sets this thread's context until {@link #end} is called; {@code write} is null for a read. */
    static CallContext begin(ReadContext read, @Nullable WriteContext write) {
        CallContext current = CURRENT.get();
        current.read = read;
        current.write = write;
        return current;
    }

    void end() {
        read = null;
        write = null;
    }
}
