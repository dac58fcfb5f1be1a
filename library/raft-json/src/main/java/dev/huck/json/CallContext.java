package dev.huck.json;

import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.WriteContext;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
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
    private static final String IN_A_TEST = "; in a unit test, call the method through a TestService";
    private static final ThreadLocal<CallContext> CURRENT = ThreadLocal.withInitial(CallContext::new);

    private @Nullable Invocation call;

    /**
     * A pending timer.
     *
     * @param id what {@code schedule} has returned
     * @param due the time of day of its next call
     * @param period empty for a timer that runs once
     * @param method the name of the method that it calls
     * @param arguments the arguments of that call
     */
    public record Timer(
            long id, Instant due, Optional<Duration> period, String method, List<@Nullable Object> arguments) {}

    private CallContext() {}

    /**
     * Returns the context of the running read or write.
     *
     * @return the context, with the replicated time
     * @throws IllegalStateException if no method of a service is running on this thread
     */
    public static ReadContext read() {
        Invocation call = CURRENT.get().call;
        if (call == null) {
            throw new IllegalStateException(
                    "a context exists only while a node runs a @Read or @Write method" + IN_A_TEST);
        }
        return call.read;
    }

    /**
     * Returns the context of the running write.
     *
     * @return the context, with time, random numbers and the version in use, which are the same on every node; it also
     *     publishes messages
     * @throws IllegalStateException if no write is running on this thread
     */
    public static WriteContext write() {
        Invocation call = CURRENT.get().call;
        WriteContext context = call == null ? null : call.write;
        if (context == null) {
            throw new IllegalStateException(
                    "a write's context exists only while a node runs a @Write method" + IN_A_TEST);
        }
        return context;
    }

    /**
     * Returns the authenticated user that has made the running call. In a write, it is the same on every node.
     *
     * @return the user's name, which is {@code default} without a login. Empty for a call by a timer, in an
     *     {@link AfterRecovery} method, and for a write that a node took before {@link KnowsCaller#since} was in use there
     * @throws IllegalStateException if the service's interface lacks {@link KnowsCaller}, or if no method is running on this thread
     */
    public static Optional<String> caller() {
        Invocation call = call();
        if (!call.executor.knowsCallers()) {
            throw new IllegalStateException("to know its caller, the service's interface must be marked @KnowsCaller");
        }
        return Optional.ofNullable(call.user);
    }

    /**
     * Adds an event to the service's {@linkplain dev.huck.raft.api.Client#feed(Class) feed}. During an upgrade, all nodes emit
     * what the older program emits: an event is dropped if {@link dev.huck.raft.api.Emits#since}, its class or one of its
     * constants has a version that is not in use yet, and components of such a version are left out.
     *
     * @param event a value of the type that {@link dev.huck.raft.api.Emits} names; it is copied now
     * @throws IllegalArgumentException if the event has another type
     * @throws IllegalStateException if the service's interface lacks {@code @Emits}, or if no write is running on this thread
     */
    public static void emit(Object event) {
        call().executor.emit(write(), event);
    }

    /**
     * Sets how long the outcome of the running write is kept for its idempotency key, instead of 24 hours. Has no effect on a
     * call without a key.
     *
     * @param time in replicated time, up to 3,650 days. With zero, a repetition runs the method again, which suits a
     *     temporary refusal that has changed nothing
     * @throws IllegalArgumentException if the time is negative or too long
     * @throws IllegalStateException if no write is running on this thread
     */
    public static void retainKey(Duration time) {
        Invocation call = callOfWrite("retain a key");
        if (time.isNegative() || time.compareTo(IdempotencyKeys.MAX_RETENTION) > 0) {
            throw new IllegalArgumentException(
                    "a key can be retained for 0 to " + IdempotencyKeys.MAX_RETENTION.toDays() + " days, not " + time);
        }
        call.keyRetention = time;
    }

    /**
     * Schedules a call of a write method of the running service:
     *
     * <pre>{@code
     * long timer = CallContext.schedule(Seats.class, Duration.ofMinutes(10), seats -> seats.release(number));
     * }</pre>
     *
     * <p>The timer is part of the replicated state, so the call runs once, whatever restarts and leader changes come in
     * between. Timers run in order of their times and then their ids. The call's result is discarded; if it throws an
     * exception, the nodes log that, and do not repeat the call. If the write that has
     * scheduled it is undone, so is the timer.
     *
     * <p>A service without tables can have 250,000 pending timers, with 32 MiB of their commands. The write that reaches this limit still
     * finishes. Further calls of its method are refused before they begin, until there is room again.
     *
     * @param service the service's interface
     * @param delay counted from the running write, in replicated time; a negative delay counts as zero
     * @param call names the method and its arguments, which are copied now
     * @param <T> the interface
     * @return the timer's id for {@link #cancel}: positive, the same on every node, and not issued again
     * @throws dev.huck.raft.api.CommandException if the time is after the year 2262, or if the call uses an
     *     {@linkplain dev.huck.raft.api.Since addition} whose version is not in use yet
     * @throws IllegalArgumentException unless {@code call} calls exactly one write method of the service
     * @throws IllegalStateException if no write is running on this thread
     */
    public static <T> long schedule(Class<T> service, Duration delay, ScheduledCall<T> call) {
        return serviceTimers().schedule(write(), service, delay, call);
    }

    /**
     * Like {@link #schedule(Class, Duration, ScheduledCall)}, for a date. The call is due when the {@linkplain
     * ReadContext#wallTime time of day} reaches that date, also if the clocks are set in between.
     *
     * @param service the service's interface
     * @param time when the call is due; a time in the past counts as the time of the running write
     * @param call names the method and its arguments, which are copied now
     * @param <T> the interface
     * @return the timer's id
     */
    public static <T> long schedule(Class<T> service, Instant time, ScheduledCall<T> call) {
        return serviceTimers().schedule(write(), service, time, call);
    }

    /**
     * Cancels a timer, so that its call never runs.
     *
     * @param timer the id that {@code schedule} has returned
     * @return false if no such timer is pending: it has run, is running, or was cancelled
     * @throws IllegalStateException if no write is running on this thread
     */
    public static boolean cancel(long timer) {
        return serviceTimers().cancel(timer);
    }

    /**
     * Like {@link #schedule(Class, Duration, ScheduledCall)}, for a call that repeats until the timer is {@linkplain #cancel cancelled}. An
     * exception in one call does not end the timer. The calls that fall into an outage are not made up for.
     *
     * @param service the service's interface
     * @param period the time until the first call, and between the calls; at least a millisecond
     * @param call names the method and its arguments, which are copied now
     * @param <T> the interface
     * @return the timer's id
     */
    public static <T> long scheduleRepeating(Class<T> service, Duration period, ScheduledCall<T> call) {
        return serviceTimers().scheduleRepeating(write(), service, period, call);
    }

    /**
     * Lists the pending timers: first those with a delay or a period, and then those for a date, each kind in the order of their times.
     *
     * @return a lazy stream, for the running call only
     * @throws IllegalStateException if no method of a service is running on this thread
     */
    public static Stream<Timer> timers() {
        Invocation call = call();
        ServiceTimers timers = call.executor.timers();
        return call.write == null
                ? timers.list(call.timers, call.read.leadNanos())
                : timers.listRepeatably(call.timers, call.read.leadNanos());
    }

    /**
     * Says that the running write has nothing to return yet:
     *
     * <pre>{@code
     * Map.Entry<Long, Job> next = jobs.pollFirstEntry();
     * if (next == null) {
     *     CallContext.waitForChange(timeout);
     *     return Optional.empty();
     * }
     * }</pre>
     *
     * <p>This method returns at once. When the write ends, it is undone, and its caller gets no reply yet. The write runs again whenever a
     * key or range that it has read changes, after the calls that have waited longer. At the timeout, it runs a last time, and then its
     * result counts. A proxy shortens the timeout so that the result arrives within the proxy's own.
     *
     * <p>A change of a field runs the write again within a second, and at once if it has read no table.
     *
     * @param timeout counted from the first run, in replicated time; the write does not wait unless it is positive
     * @throws IllegalStateException unless the running method is marked {@code @Write(waits = true)}
     */
    public static void waitForChange(Duration timeout) {
        Invocation call = call();
        if (call.maxWait == null) {
            throw new IllegalStateException("only a method that is marked @Write(waits = true) can wait");
        }
        call.wait = timeout;
    }

    private static ServiceTimers serviceTimers() {
        return callOfWrite("schedule or cancel a timer").executor.timers();
    }

    private static Invocation callOfWrite(String action) {
        Invocation call = CURRENT.get().call;
        if (call == null || call.write == null) {
            throw new IllegalStateException("only a @Write method that a node runs can " + action + IN_A_TEST);
        }
        return call;
    }

    private static Invocation call() {
        Invocation call = CURRENT.get().call;
        if (call == null) {
            throw new IllegalStateException("no node is running a @Read or @Write method on this thread" + IN_A_TEST);
        }
        return call;
    }

    /** Sets this thread's context until {@link #end} is called. */
    static CallContext begin(Invocation call) {
        CallContext current = CURRENT.get();
        current.call = call;
        return current;
    }

    void end() {
        call = null;
    }
}
