package dev.huck.json;

import com.fasterxml.jackson.databind.JavaType;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.ComparableState;
import dev.huck.raft.api.DiskState;
import dev.huck.raft.api.Metric;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.StateChecksum;
import dev.huck.raft.api.TimeCorrection;
import dev.huck.raft.api.WriteContext;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Runs calls on a service's implementation, and holds the state that Huck keeps beside it: timers and idempotency keys. */
final class ServiceExecutor {
    private final ServiceInterface service;
    private final Object implementation;
    private final ServiceTimers timers;
    private final Map<JavaType, StatePath> hashedPaths = new HashMap<>();
    private IdempotencyKeys keys = new IdempotencyKeys(List.of());
    private volatile boolean usesKeys;

    // These two fields belong to the running call.
    private @Nullable String user;
    private Duration keyRetention = IdempotencyKeys.DEFAULT_RETENTION;

    ServiceExecutor(ServiceInterface service, Object implementation) {
        this.service = service;
        this.implementation = implementation;
        timers = new ServiceTimers(service);
    }

    ServiceTimers timers() {
        return timers;
    }

    /** Whether this instance has held an idempotency key. Thread-safe. */
    boolean usesKeys() {
        return usesKeys;
    }

    void read(ServiceMethod method, CallEnvelope envelope, ReadContext context, Reply reply) throws IOException {
        user = envelope.user();
        method.run(implementation, this, context, null, method.parameters().read(envelope.call()), reply);
    }

    void write(ServiceMethod method, CallEnvelope envelope, Object[] arguments, WriteContext context, Reply reply)
            throws IOException {
        method.requireVersion(envelope.call(), context.version());
        user = envelope.user();
        String key = envelope.key();
        if (key == null) {
            timers.queue().admitWrite(method.name());
            run(method, arguments, context, reply);
        } else {
            runOnce(IdempotencyKeys.Key.of(key), method, envelope.call(), arguments, context)
                    .writeTo(reply);
        }
    }

    private StoredReply runOnce(
            IdempotencyKeys.Key key, ServiceMethod method, Command command, Object[] arguments, WriteContext context)
            throws IOException {
        long call = hash(method, command);
        IdempotencyKeys.Outcome first = keys.find(key, context.nanos());
        if (first != null) {
            if (first.call() != call) {
                throw new CommandException(
                        "KEYREUSED this idempotency key was used with another method, other arguments"
                                + " or another user; nothing was done: use a new key for each request");
            }
            return new StoredReply(first.reply());
        }
        keys.requireRoom(implementation instanceof DiskState);
        usesKeys = true;
        timers.queue().admitWrite(method.name());
        keyRetention = IdempotencyKeys.DEFAULT_RETENTION;
        StoredReply reply = new StoredReply();
        try {
            run(method, arguments, context, reply);
            return reply;
        } catch (RuntimeException e) {
            // The method may have changed the state, so it must not run again.
            reply.error(
                    e instanceof CommandException
                            ? String.valueOf(e.getMessage())
                            : "ERR internal error at index " + context.index() + " (see the log of the node)");
            throw e;
        } finally {
            // After an Error or an I/O exception, the node discards this state, and the key with it.
            keys.add(new IdempotencyKeys.Outcome(key, call, context.nanos() + keyRetention.toNanos(), reply.encoded()));
        }
    }

    private long hash(ServiceMethod method, Command command) {
        try {
            return Hashes.of(
                    Hashes.of(Hashes.of(method.name()), user == null ? 0 : Hashes.of(user)),
                    method.parameters().hash(command, hashedPaths));
        } catch (IOException e) {
            // An IOException would count as a failure of the node.
            throw new IllegalArgumentException(
                    "the arguments of " + method.javaName() + " can't be written as JSON", e);
        }
    }

    private void run(ServiceMethod method, Object[] arguments, WriteContext context, Reply reply) throws IOException {
        int count = timers.queue().size();
        int bytes = timers.queue().commandBytes();
        try {
            method.run(implementation, this, context, context, arguments, reply);
        } finally {
            timers.afterCall(method.name(), false, count, bytes);
        }
    }

    long nextTick(long leadNanos) {
        return Math.min(timers.nextTick(leadNanos), keys.nextTick());
    }

    void moveDeadlines(TimeCorrection correction) {
        if (correction.nanos() > 0) {
            timers.queue().moveDelays(correction);
            keys = keys.moved(correction);
        }
    }

    void tick(WriteContext context) throws IOException {
        keys.removeExpired(context.nanos());
        user = null;
        timers.tick(context, this::runTimer);
    }

    private void runTimer(WriteContext context, Command command, Reply reply) throws IOException {
        ServiceMethod method = Objects.requireNonNull(service.find(command));
        Object[] arguments = method.parameters().readPending(command);
        method.requireVersion(command, context.version());
        timers.queue().admitTimer(method.name());
        // The running timer has left the queue. It counts, because a timer that only repeats itself adds nothing.
        int count = timers.queue().size() + 1;
        int bytes = timers.queue().commandBytes() + command.encodedLength();
        try {
            method.run(implementation, this, context, context, arguments, reply);
        } finally {
            timers.afterCall(method.name(), true, count, bytes);
        }
    }

    Optional<String> caller() {
        if (service.callerSince() == 0) {
            throw new IllegalStateException("to know its caller, the service's interface must be marked @KnowsCaller");
        }
        return Optional.ofNullable(user);
    }

    void emit(WriteContext context, Object event) {
        ServiceEvents events = service.events();
        if (events == null) {
            throw new IllegalStateException("to emit events, the service's interface must name their type with @Emits");
        }
        events.emit(context, event);
    }

    void retainKey(Duration time) {
        if (time.isNegative() || time.compareTo(IdempotencyKeys.MAX_RETENTION) > 0) {
            throw new IllegalArgumentException(
                    "a key can be retained for 0 to " + IdempotencyKeys.MAX_RETENTION.toDays() + " days, not " + time);
        }
        keyRetention = time;
    }

    TimerStorage.Captured capture() {
        return new TimerStorage.Captured(timers.queue(), keys.capture());
    }

    /** Takes over the saved timers and keys, and returns what they were saved in front of. */
    <T> T restore(TimerStorage.Split<T> saved) throws IOException {
        timers.restore(saved.timers());
        keys = new IdempotencyKeys(saved.keys());
        usesKeys = keys.size() > 0;
        return saved.rest();
    }

    /** Returns to a state that this program has captured. */
    void reset(TimerStorage.Captured captured) throws IOException {
        timers.reset(captured.timers());
        keys = new IdempotencyKeys(captured.keys());
    }

    void addTo(StateChecksum checksum) throws IOException {
        timers.addTo(checksum);
        keys.addTo(checksum);
    }

    /** Captures what replicas can compare of an implementation that saves its data itself. */
    ComparableState comparableState() {
        ComparableState own = JsonChecksum.capture(this::addTo);
        return implementation instanceof ComparableStore data
                ? ComparableState.allOf(List.of(data.comparableState(), own))
                : own;
    }

    List<Metric> measurements() {
        List<Metric> metrics = new ArrayList<>(List.of(
                Metric.gauge(
                        "huck_service_timers", "Pending timers.", timers.queue().size()),
                Metric.gauge(
                        "huck_service_timer_bytes",
                        "Size of the pending timers' calls.",
                        timers.queue().commandBytes()),
                Metric.gauge("huck_service_idempotency_keys", "Retained idempotency keys.", keys.size()),
                Metric.gauge("huck_service_idempotency_bytes", "Size of the results of the idempotency keys.", (double)
                        keys.replyBytes())));
        if (implementation instanceof MetricSource source) {
            metrics.addAll(source.measurements());
        }
        return metrics;
    }
}
