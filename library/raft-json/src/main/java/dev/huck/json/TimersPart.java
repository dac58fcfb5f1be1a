package dev.huck.json;

import dev.huck.json.TimerQueue.Timer;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.ReadContext;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The pending timers, in the order in which they are due. */
record TimersPart(ServiceInterface service, TimerQueue.View timers) implements StatePart {
    @Override
    public String name() {
        return "@timers";
    }

    @Override
    public Map<String, Object> summary() {
        return StatePart.summary("timers", timers.size());
    }

    @Override
    public List<String> columns() {
        return List.of("id", "due", "every", "method", "arguments");
    }

    /** A cursor has the last timer's time of day and id. The two kinds of timers are stored apart, and merged here. */
    @Override
    public Iterator<Row> rows(StateQuery query, ReadContext context) {
        String[] cursor = (query.cursor().isEmpty() ? Long.MIN_VALUE + ":0" : query.cursor()).split(":", -1);
        if (cursor.length != 2) {
            throw StatePart.invalidCursor();
        }
        long lead = context.leadNanos();
        long due = StatePart.number(cursor[0]);
        long id = StatePart.number(cursor[1]);
        Iterator<Timer> delays = timers.after(false, due + lead, id);
        Iterator<Timer> dates = timers.after(true, due, id);
        Comparator<Timer> order = Comparator.comparingLong((Timer timer) -> timeOfDay(timer, lead))
                .thenComparingLong(Timer::id);
        return new Iterator<>() {
            private @Nullable Timer delay = nextOf(delays);
            private @Nullable Timer date = nextOf(dates);

            @Override
            public boolean hasNext() {
                return delay != null || date != null;
            }

            @Override
            public Row next() {
                Timer first = date == null || (delay != null && order.compare(delay, date) < 0) ? delay : date;
                if (first == null) {
                    throw new NoSuchElementException();
                } else if (first.isDate()) {
                    date = nextOf(dates);
                } else {
                    delay = nextOf(delays);
                }
                return rowOf(first, lead);
            }
        };
    }

    private static @Nullable Timer nextOf(Iterator<Timer> timers) {
        return timers.hasNext() ? timers.next() : null;
    }

    private static long timeOfDay(Timer timer, long leadNanos) {
        return timer.due() - (timer.isDate() ? 0 : leadNanos);
    }

    private Row rowOf(Timer timer, long leadNanos) {
        Command call = ServiceTimers.callOf(timer);
        ServiceMethod method = Objects.requireNonNull(service.find(call));
        long due = timeOfDay(timer, leadNanos);
        long period = ServiceTimers.periodOf(timer);
        return new Row(
                Long.toString(timer.id()),
                due + ":" + timer.id(),
                call.encodedLength(),
                List.of(
                        Json.of(timer.id()),
                        Json.of(Instant.EPOCH.plusNanos(due)),
                        Json.of(period == 0 ? null : Duration.ofNanos(period)),
                        Json.of(method.javaName()),
                        method.parameters().describeArguments(call)));
    }

    @Override
    public @Nullable Json open(String id, ReadContext context) {
        Timer timer = timers.find(StatePart.number(id));
        return timer == null ? null : whole(rowOf(timer, context.leadNanos()));
    }
}
