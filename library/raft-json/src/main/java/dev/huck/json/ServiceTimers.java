package dev.huck.json;

import com.fasterxml.jackson.databind.JavaType;
import dev.huck.json.TimerQueue.Timer;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.SchemaAware;
import dev.huck.raft.api.StateChecksum;
import dev.huck.raft.api.WriteContext;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Schedules, cancels and runs the timers of one typed service. */
final class ServiceTimers {
    /** This limit decides what a logged tick does, so changing it would change a replay. */
    static final int MAX_TIMERS_PER_TICK = 100;

    /** From this peer protocol on, a timer for a date follows the time of day. Before, it waits for a replicated time. */
    static final int DATES_PROTOCOL = 7;

    private static final Logger LOG = LoggerFactory.getLogger(ServiceTimers.class);
    /** Precedes the call of a repeating timer, with the period in nanoseconds. */
    private static final String EVERY = "huck.every";

    private static final Duration MIN_PERIOD = Duration.ofMillis(1);

    /** A call that was refused, because it finds no room or the service migrates, runs again after this time. */
    private static final long RETRY_NANOS = Duration.ofSeconds(1).toNanos();

    private static final Instant END_OF_TIME = Instant.EPOCH.plusNanos(Long.MAX_VALUE);

    private final ServiceInterface service;
    private final List<SchemaAware.TimerOutcome> outcomes = new ArrayList<>();
    private final BooleanSupplier isUnlimited;
    private final RecordedAnswers answers;
    private TimerQueue queue;
    /** False beside released builds, whose limit makes {@code schedule} throw in the middle of a write. */
    private boolean hasReserve;

    private boolean hasDates;
    /** The hash of the current timer's result. Nodes record it, so it must be the same in every build. */
    private int resultHash;

    private final Reply hashingReply = (Reply) Proxy.newProxyInstance(
            Reply.class.getClassLoader(), new Class<?>[] {Reply.class}, (proxy, method, arguments) -> {
                resultHash = Arrays.deepHashCode(arguments);
                return null;
            });

    /** Runs the call of a timer. */
    interface Runner {
        void run(WriteContext context, Timer timer, Reply reply) throws IOException;
    }

    /** @param isUnlimited tells whether only the memory limits the timers */
    ServiceTimers(
            ServiceInterface service, Transaction transaction, BooleanSupplier isUnlimited, RecordedAnswers answers) {
        this.answers = answers;
        this.service = service;
        this.isUnlimited = isUnlimited;
        queue = new TimerQueue(transaction);
    }

    /** Whether the cluster has what 1.0.0 lacks, such as timers for dates. */
    boolean hasProtocolOfHuck2() {
        return hasDates;
    }

    /** Refuses a call for whose timers or events there is no room. */
    void admitWrite(String method, WriteContext context) {
        if (!isUnlimited.getAsBoolean()) {
            queue.admitWrite(method);
        }
        context.admitEvents(method);
    }

    /** Like {@link #admitWrite}, for a timer's call. In 1.0.0, a refused timer is lost. */
    void admitTimer(String method, WriteContext context) {
        try {
            if (!isUnlimited.getAsBoolean()) {
                queue.admitTimer(method);
            }
            context.admitEvents(method);
        } catch (CommandException e) {
            throw hasDates ? new RefusalException(String.valueOf(e.getMessage())) : e;
        }
    }

    TimerQueue queue() {
        return queue;
    }

    void setPeerProtocol(int inUse) {
        hasReserve = inUse >= ServiceCommands.KEYS_PROTOCOL;
        hasDates = inUse >= DATES_PROTOCOL;
    }

    void afterCall(String method, boolean isTimerCall, int sizeBefore, long bytesBefore) {
        if (hasReserve && !isUnlimited.getAsBoolean()) {
            queue.refuseIfGrown(method, isTimerCall, sizeBefore, bytesBefore);
        }
    }

    /**
     * Replaces all timers with saved ones.
     *
     * @param isChecked whether this program is known to be able to run them
     * @throws IOException if this program could not run one of them
     */
    void restore(TimerQueue saved, boolean isChecked) throws IOException {
        if (!isChecked) {
            requireRunnable(saved);
        }
        replace(saved);
    }

    void replace(TimerQueue other) {
        queue.discard();
        queue = other;
    }

    private void requireRunnable(TimerQueue saved) throws IOException {
        for (Iterator<Timer> each = saved.view().stream().iterator(); each.hasNext(); ) {
            Timer timer = each.next();
            try {
                requireWrite(callOf(timer)).parameters().readPending(callOf(timer));
            } catch (CommandException e) {
                String name = callOf(timer).name();
                throw new IOException(
                        "a pending timer, due at " + Instant.EPOCH.plusNanos(timer.due()) + ", calls '" + name
                                + "', which this program can't run (" + e.getMessage() + "). If the method was renamed,"
                                + " mark it with @Formerly and its first name. Otherwise keep the method and its"
                                + " parameters until its timers have run or are cancelled, and then take a snapshot on"
                                + " each node, and a backup",
                        e);
            }
        }
    }

    private ServiceMethod requireWrite(Command command) {
        ServiceMethod method = service.find(command);
        if (method == null || !method.isWrite()) {
            throw new CommandException("ERR the service has no such @Write method");
        }
        return method;
    }

    <T> long schedule(WriteContext context, Class<T> type, Duration delay, ScheduledCall<T> call) {
        return schedule(context, delay, false, record(context, type, delay, call));
    }

    <T> long schedule(WriteContext context, Class<T> type, Instant date, ScheduledCall<T> call) {
        Duration delay = Duration.between(hasDates ? context.wallTime() : context.now(), date);
        return schedule(context, delay, hasDates && !delay.isNegative(), record(context, type, delay, call));
    }

    <T> long scheduleRepeating(WriteContext context, Class<T> type, Duration period, ScheduledCall<T> call) {
        if (period.compareTo(MIN_PERIOD) < 0) {
            throw new IllegalArgumentException("a timer's period must be at least a millisecond, not " + period);
        } else if (!hasDates) {
            throw new CommandException("ERR timers can repeat once all members speak peer protocol " + DATES_PROTOCOL);
        }
        Command command = record(context, type, period, call);
        return schedule(context, period, false, CallEnvelope.prefix(EVERY, period.toNanos(), command));
    }

    private <T> Command record(WriteContext context, Class<T> type, Duration delay, ScheduledCall<T> call) {
        if (delay.compareTo(Duration.between(context.now(), END_OF_TIME)) >= 0) {
            throw new CommandException("ERR a timer must be due before " + END_OF_TIME);
        }
        Command command = CallRecorder.record(service, type, call);
        requireWrite(command).checkScheduled(command, context.version());
        return command;
    }

    private long schedule(WriteContext context, Duration delay, boolean isDate, Command command) {
        // No timer is due before the present, so one that schedules itself again can't keep the others waiting.
        long due = context.nanos() - (isDate ? context.leadNanos() : 0) + (delay.isNegative() ? 0 : delay.toNanos());
        if (isUnlimited.getAsBoolean()) {
            return queue.addWithoutLimit(due, isDate, command);
        }
        return hasReserve ? answers.get(() -> queue.addUsingReserve(due, isDate, command)) : queue.add(due, command);
    }

    static Command callOf(Timer timer) {
        return periodOf(timer) == 0 ? timer.command() : timer.command().carried(1);
    }

    /** Returns nanoseconds; 0 for a timer that runs once. */
    static long periodOf(Timer timer) {
        return timer.command().name().equals(EVERY) ? timer.command().integer(0) : 0;
    }

    /** A repeating timer is due again before its call runs, so that the call can cancel it. Periods that have passed meanwhile are skipped. */
    private void removeOrRepeat(Timer timer, long now) {
        long period = periodOf(timer);
        if (period == 0 || period > Long.MAX_VALUE - now) {
            queue.remove(timer.id());
        } else {
            queue.put(new Timer(timer.id(), now + period - (now - timer.due()) % period, false, timer.command()));
        }
    }

    /** Estimates the memory that a timer had before its call began. */
    long bytesFreedBy(Timer timer) {
        return periodOf(timer) == 0
                ? (long) TimerQueue.MAX_OVERHEAD_BYTES + timer.command().encodedLength()
                : 0;
    }

    Stream<CallContext.Timer> list(TimerQueue.View timers, long leadNanos) {
        return timers.stream().map(timer -> {
            Command call = callOf(timer);
            ServiceMethod method = requireWrite(call);
            return new CallContext.Timer(
                    timer.id(),
                    Instant.EPOCH.plusNanos(timer.due() - (timer.isDate() ? 0 : leadNanos)),
                    Optional.of(Duration.ofNanos(periodOf(timer))).filter(period -> !period.isZero()),
                    method.javaName(),
                    Collections.unmodifiableList(
                            Arrays.asList(method.parameters().readPending(call))));
        });
    }

    boolean cancel(long id) {
        return answers.get(() -> queue.remove(id));
    }

    /** Like {@link #list}, for a write. */
    Stream<CallContext.Timer> listRepeatably(TimerQueue.View timers, long leadNanos) {
        Iterator<CallContext.Timer> each = list(timers, leadNanos).iterator();
        return Stream.generate(() -> answers.get(
                        () -> each.hasNext() ? Optional.of(each.next()) : Optional.<CallContext.Timer>empty()))
                .takeWhile(Optional::isPresent)
                .map(Optional::orElseThrow);
    }

    /** Adds captured timers to a checksum, on any thread. The part's name is not that of any field. */
    static void addTo(StateChecksum checksum, TimerQueue.Captured timers, ServiceInterface service) throws IOException {
        Map<JavaType, StatePath> hashedPaths = new HashMap<>();
        StateChecksum.Part part = checksum.part("pending timers");
        part.add(Hashes.of(timers.lastId(), timers.singleTimerTicks()));
        for (Iterator<Timer> each = timers.stream().iterator(); each.hasNext(); ) {
            Timer timer = each.next();
            ServiceMethod method = Objects.requireNonNull(service.find(callOf(timer)));
            long call = Hashes.of(Hashes.of(method.name()), method.parameters().hash(callOf(timer), hashedPaths));
            part.add(Hashes.of(
                    Hashes.of(timer.isDate() ? -timer.id() : timer.id(), timer.due()), call + periodOf(timer)));
        }
    }

    long nextTick(long leadNanos) {
        Timer first = queue.first(leadNanos);
        return first == null ? Long.MAX_VALUE : first.dueWith(leadNanos);
    }

    /** Runs timers that are due. The timers that those schedule wait for a later tick. */
    void tick(WriteContext context, Runner methods) throws IOException {
        outcomes.clear();
        int limit = MAX_TIMERS_PER_TICK;
        if (queue.singleTimerTicks() > 0) {
            queue.singleTimerTicks(queue.singleTimerTicks() - 1);
            limit = 1;
        }
        long lastId = queue.lastId();
        for (int i = 0; i < limit; i++) {
            Timer timer = queue.first(context.leadNanos());
            if (timer == null || !isDue(timer, context) || timer.id() > lastId) {
                return;
            }
            removeOrRepeat(timer, context.nanos());
            String error = run(timer, context, methods);
            outcomes.add(new SchemaAware.TimerOutcome(callOf(timer), error, error == null ? resultHash : 0));
        }
    }

    private static boolean isDue(Timer timer, WriteContext context) {
        return timer.dueWith(context.leadNanos()) <= context.nanos();
    }

    /** Returns each outcome only once, because a wrapper may have ticks that it does not pass on. */
    List<SchemaAware.TimerOutcome> outcomesOfLastTick() {
        List<SchemaAware.TimerOutcome> ofTick = List.copyOf(outcomes);
        outcomes.clear();
        return ofTick;
    }

    /** Returns the call's error; null if it has none. */
    private @Nullable String run(Timer timer, WriteContext context, Runner methods) throws IOException {
        try {
            methods.run(context, timer, hashingReply);
            return null;
        } catch (UncheckedIOException e) {
            throw e; // This node has failed. It rebuilds its state, which then has the timer again.
        } catch (RefusalException e) {
            if (periodOf(timer) == 0) {
                queue.put(new Timer(timer.id(), context.nanos() + RETRY_NANOS, false, timer.command()));
            }
            return e.getMessage();
        } catch (CommandException e) {
            LOG.warn("{} has failed, and is not repeated: {}", describe(timer, context), e.getMessage());
            return String.valueOf(e.getMessage());
        } catch (RuntimeException e) {
            LOG.error("{} has failed, and is not repeated", describe(timer, context), e);
            return e.toString();
        }
    }

    /**
     * Drops the timer that has thrown an {@link Error}, as the cluster drops such a command. If the tick had several
     * timers, each of them first gets a tick of its own.
     */
    void tickDropped(WriteContext context) {
        long suspects = queue.view().stream()
                .filter(timer -> isDue(timer, context))
                .limit(queue.singleTimerTicks() > 0 ? 1 : MAX_TIMERS_PER_TICK)
                .count();
        Timer first = queue.first(context.leadNanos());
        if (suspects > 1) {
            queue.singleTimerTicks((int) suspects);
        } else if (suspects == 1 && first != null) {
            removeOrRepeat(first, context.nanos());
            queue.singleTimerTicks(Math.max(0, queue.singleTimerTicks() - 1));
            LOG.error("{} has thrown an Error, so it was dropped without changing anything", describe(first, context));
        }
    }

    private static String describe(Timer timer, WriteContext context) {
        return "the call of '" + callOf(timer).name() + "' by timer " + timer.id() + " at index " + context.index();
    }
}
