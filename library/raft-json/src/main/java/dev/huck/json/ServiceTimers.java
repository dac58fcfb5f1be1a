package dev.huck.json;

import com.fasterxml.jackson.databind.JavaType;
import dev.huck.json.TimerQueue.Timer;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.SchemaAware;
import dev.huck.raft.api.StateChecksum;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.api.WriteHandler;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
    private static final Instant END_OF_TIME = Instant.EPOCH.plusNanos(Long.MAX_VALUE);

    private final ServiceInterface service;
    private final List<SchemaAware.TimerOutcome> outcomes = new ArrayList<>();
    private final Map<JavaType, StatePath> hashedPaths = new HashMap<>();
    private TimerQueue queue = new TimerQueue();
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

    ServiceTimers(ServiceInterface service) {
        this.service = service;
    }

    TimerQueue queue() {
        return queue;
    }

    void setPeerProtocol(int inUse) {
        hasReserve = inUse >= ServiceCommands.KEYS_PROTOCOL;
        hasDates = inUse >= DATES_PROTOCOL;
    }

    void afterCall(String method, boolean isTimerCall, int sizeBefore, int bytesBefore) {
        if (hasReserve) {
            queue.refuseIfGrown(method, isTimerCall, sizeBefore, bytesBefore);
        }
    }

    /** Replaces all timers, with none or with timers that this program has scheduled or checked. */
    void reset(TimerQueue timers) {
        queue = timers;
    }

    /**
     * Replaces all timers with saved ones.
     *
     * @throws IOException if this program could not run one of them
     */
    void restore(TimerQueue saved) throws IOException {
        for (Iterator<Timer> each = saved.stream().iterator(); each.hasNext(); ) {
            Timer timer = each.next();
            try {
                requireWrite(timer.command()).parameters().readPending(timer.command());
            } catch (CommandException e) {
                String name = timer.command().name();
                throw new IOException(
                        "a pending timer, due at " + Instant.EPOCH.plusNanos(timer.due()) + ", calls '" + name
                                + "', which this program can't run (" + e.getMessage() + "). If the method was renamed,"
                                + " mark it with @Formerly and its first name. Otherwise keep the method and its"
                                + " parameters until its timers have run or are cancelled, and then take a snapshot on"
                                + " each node, and a backup",
                        e);
            }
        }
        queue = saved;
    }

    private ServiceMethod requireWrite(Command command) {
        ServiceMethod method = service.find(command);
        if (method == null || !method.isWrite()) {
            throw new CommandException("ERR the service has no such @Write method");
        }
        return method;
    }

    <T> long schedule(WriteContext context, Class<T> type, Duration delay, ScheduledCall<T> call) {
        return schedule(context, type, delay, false, call);
    }

    <T> long schedule(WriteContext context, Class<T> type, Instant date, ScheduledCall<T> call) {
        Duration delay = Duration.between(hasDates ? context.wallTime() : context.now(), date);
        return schedule(context, type, delay, hasDates && !delay.isNegative(), call);
    }

    private <T> long schedule(
            WriteContext context, Class<T> type, Duration delay, boolean isDate, ScheduledCall<T> call) {
        Instant now = context.now();
        if (delay.compareTo(Duration.between(now, END_OF_TIME)) >= 0) {
            throw new CommandException("ERR a timer must be due before " + END_OF_TIME);
        }
        Command command = CallRecorder.record(service, type, call);
        requireWrite(command).checkScheduled(command, context.version());
        // No timer is due before the present, so one that schedules itself again can't keep the others waiting.
        long due = context.nanos() - (isDate ? context.leadNanos() : 0) + (delay.isNegative() ? 0 : delay.toNanos());
        return hasReserve ? queue.addUsingReserve(due, isDate, command) : queue.add(due, command);
    }

    boolean cancel(long id) {
        return queue.remove(id);
    }

    /** Adds the pending timers to a checksum. The part's name is not that of any field. */
    void addTo(StateChecksum checksum) throws IOException {
        StateChecksum.Part part = checksum.part("pending timers");
        part.add(Hashes.of(queue.lastId(), queue.singleTimerTicks()));
        for (Iterator<Timer> each = queue.stream().iterator(); each.hasNext(); ) {
            Timer timer = each.next();
            ServiceMethod method = Objects.requireNonNull(service.find(timer.command()));
            long call = Hashes.of(Hashes.of(method.name()), method.parameters().hash(timer.command(), hashedPaths));
            part.add(Hashes.of(Hashes.of(timer.isDate() ? -timer.id() : timer.id(), timer.due()), call));
        }
    }

    long nextTick(long leadNanos) {
        Timer first = queue.first(leadNanos);
        return first == null ? Long.MAX_VALUE : first.dueWith(leadNanos);
    }

    /** Runs timers that are due. The timers that those schedule wait for a later tick. */
    void tick(WriteContext context, WriteHandler methods) throws IOException {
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
            queue.remove(timer.id());
            String error = run(timer, context, methods);
            outcomes.add(new SchemaAware.TimerOutcome(timer.command(), error, error == null ? resultHash : 0));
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
    private @Nullable String run(Timer timer, WriteContext context, WriteHandler methods) throws IOException {
        try {
            methods.run(context, timer.command(), hashingReply);
            return null;
        } catch (UncheckedIOException e) {
            throw e; // This node has failed. It rebuilds its state, which then has the timer again.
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
        long suspects = queue.stream()
                .filter(timer -> isDue(timer, context))
                .limit(queue.singleTimerTicks() > 0 ? 1 : MAX_TIMERS_PER_TICK)
                .count();
        Timer first = queue.first(context.leadNanos());
        if (suspects > 1) {
            queue.singleTimerTicks((int) suspects);
        } else if (suspects == 1 && first != null) {
            queue.remove(first.id());
            queue.singleTimerTicks(Math.max(0, queue.singleTimerTicks() - 1));
            LOG.error("{} has thrown an Error, so it was dropped without changing anything", describe(first, context));
        }
    }

    private static String describe(Timer timer, WriteContext context) {
        return "the call of '" + timer.command().name() + "' by timer " + timer.id() + " at index " + context.index();
    }
}
