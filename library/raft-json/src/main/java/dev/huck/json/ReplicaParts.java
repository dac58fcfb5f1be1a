package dev.huck.json;

import dev.huck.common.ReplicaRecords;
import dev.huck.json.StatePart.Json;
import dev.huck.json.StatePart.Row;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.ReadContext;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The parts of a service's state that the replica keeps: the failed calls, and the feed. */
final class ReplicaParts {
    private static final String FAILURES = "@failures";
    private static final String EVENTS = "@events";
    private static final String CONSUMERS = "@consumers";

    private ReplicaParts() {}

    static boolean includes(String name) {
        return Set.of(FAILURES, EVENTS, CONSUMERS).contains(name);
    }

    static List<StatePart> of(ServiceInterface service, ReadContext context) {
        List<StatePart> parts = new ArrayList<>();
        ReplicaRecords.of(context).ifPresent(records -> {
            parts.add(new Failures(service, records));
            ServiceEvents events = service.events();
            if (events != null) {
                parts.add(new Events(events.codec(), records));
                parts.add(new Consumers(records));
            }
        });
        return parts;
    }

    private static long before(StateQuery query) {
        return query.cursor().isEmpty() ? Long.MAX_VALUE : StatePart.number(query.cursor());
    }

    private record Failures(ServiceInterface service, ReplicaRecords records) implements StatePart {
        @Override
        public String name() {
            return FAILURES;
        }

        @Override
        public Map<String, Object> summary() {
            return StatePart.summary("failures", records.failures().size());
        }

        @Override
        public List<String> columns() {
            return List.of("index", "time", "caller", "method", "arguments", "error");
        }

        @Override
        public Iterator<Row> rows(StateQuery query, ReadContext context) {
            long before = before(query);
            return records.failures().stream()
                    .filter(failure -> failure.number() < before)
                    .map(this::rowOf)
                    .iterator();
        }

        /** Another replica gives a failure another number, so the id has the index too. */
        private static String idOf(ReplicaRecords.Failure failure) {
            return failure.index() + "-" + failure.number();
        }

        private Row rowOf(ReplicaRecords.Failure failure) {
            CallEnvelope envelope = CallEnvelope.of(failure.command());
            Command call = envelope.call();
            ServiceMethod method = service.find(call);
            return new Row(
                    idOf(failure),
                    Long.toString(failure.number()),
                    0,
                    List.of(
                            Json.of(failure.index()),
                            Json.of(failure.time()),
                            Json.of(failure.isTimer() ? "(timer)" : envelope.user()),
                            Json.of(method == null ? call.name() : method.javaName()),
                            method != null && failure.isWhole()
                                    ? method.parameters().describeArguments(call)
                                    : Json.of(method == null ? null : "(too long to keep)"),
                            Json.of(failure.error().lines().findFirst().orElse(""))));
        }

        @Override
        public @Nullable Json open(String id, ReadContext context) {
            return records.failures().stream()
                    .filter(failure -> idOf(failure).equals(id))
                    .findFirst()
                    .map(this::withAllLines)
                    .orElse(null);
        }

        private Json withAllLines(ReplicaRecords.Failure failure) {
            List<Json> cells = new ArrayList<>(rowOf(failure).cells());
            cells.set(cells.size() - 1, Json.of(failure.error().lines().toList()));
            return Json.object(columns(), cells);
        }
    }

    private record Events(ValueCodec codec, ReplicaRecords records) implements StatePart {
        @Override
        public String name() {
            return EVENTS;
        }

        @Override
        public Map<String, Object> summary() {
            return StatePart.summary("events", records.eventCount());
        }

        @Override
        public List<String> columns() {
            return List.of("position", "event");
        }

        @Override
        public Iterator<Row> rows(StateQuery query, ReadContext context) {
            return StatePart.stream(records.eventsBefore(before(query)))
                    .map(this::rowOf)
                    .iterator();
        }

        private Row rowOf(ReplicaRecords.Event event) {
            String position = Long.toString(event.position());
            return new Row(
                    position,
                    position,
                    event.content().length,
                    List.of(Json.of(position), codec.describeArgument(event.content())));
        }

        @Override
        public @Nullable Json open(String id, ReadContext context) {
            long position = StatePart.number(id);
            return StatePart.stream(records.eventsBefore(position + 1))
                    .findFirst()
                    .filter(event -> event.position() == position)
                    .map(event -> whole(rowOf(event)))
                    .orElse(null);
        }
    }

    private record Consumers(ReplicaRecords records) implements StatePart {
        @Override
        public String name() {
            return CONSUMERS;
        }

        @Override
        public Map<String, Object> summary() {
            return StatePart.summary("consumers", records.consumerNames().size());
        }

        @Override
        public List<String> columns() {
            return List.of("consumer", "position", "lag-bytes", "trimmed");
        }

        @Override
        public Iterator<Row> rows(StateQuery query, ReadContext context) {
            return records.consumerNames().stream()
                    .filter(name -> name.compareTo(query.cursor()) > 0)
                    .map(this::rowOf)
                    .iterator();
        }

        private Row rowOf(String name) {
            ReplicaRecords.Consumer consumer = records.consumer(name);
            return new Row(
                    name,
                    name,
                    0,
                    List.of(
                            Json.of(name),
                            Json.of(Long.toString(consumer.position())),
                            Json.of(consumer.lagBytes()),
                            Json.of(consumer.isTrimmed())));
        }

        @Override
        public @Nullable Json open(String id, ReadContext context) {
            return records.consumerNames().contains(id) ? whole(rowOf(id)) : null;
        }
    }
}
