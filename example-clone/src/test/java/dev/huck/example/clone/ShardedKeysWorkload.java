package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Result;
import dev.huck.raft.testkit.linear.Linearizability;
import dev.huck.raft.testkit.linear.Linearizability.Verdict;
import dev.huck.raft.testkit.linear.Model;
import dev.huck.raft.testkit.linear.Operation;
import dev.huck.raft.testkit.storm.program.StormProgram;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * A simulation workload that checks that the history of each hash tag, which has two keys, is linearizable. So each
 * key's history is linearizable, and transactions and scripts are atomic. {@code MGET} spans several
 * tags, and counts as one operation for each key. A write without a reply may take effect at any later time, or never.
 * After the faults, all keys are read once more.
 */
final class ShardedKeysWorkload implements StormProgram {
    private static final int CONNECTIONS = 4;
    private static final int TAGS_IN_USE = 4;

    /** A tag is replaced at these numbers of operations, which keeps the linearizability search short. */
    private static final int MAX_OPERATIONS = 40;

    private static final int MAX_UNANSWERED = 3;

    private static final String SCRIPT = "redis.call('APPEND', KEYS[1], ARGV[1]) redis.call('APPEND', KEYS[2], ARGV[1])"
            + " return redis.call('MGET', KEYS[1], KEYS[2])";

    private enum Verb {
        GET,
        SET,
        APPEND,
        DEL
    }

    /** @param key 0 or 1 */
    private record Step(Verb verb, int key, String value) {}

    /** Steps that take effect atomically. The outputs of the last {@code replies} steps are in the command's reply. */
    private record Part(Tag tag, List<Step> steps, int replies) {}

    private record Call(Command command, List<Part> parts) {}

    private static final class Tag {
        final int number;
        final List<Operation<List<Step>, List<String>>> history = new ArrayList<>();
        int unanswered;

        Tag(int number) {
            this.number = number;
        }

        String key(int key) {
            return "{" + number + "}" + key;
        }
    }

    private static final class Connection {
        /** The rest of a transaction. */
        final Deque<Call> planned = new ArrayDeque<>();

        Call pending;
        long called;
        boolean isFinalRead;
    }

    private final RandomGenerator random;
    private final Consumer<String> answeredCommands;
    private final List<Connection> connections =
            Stream.generate(Connection::new).limit(CONNECTIONS).toList();
    private final List<Tag> tags = new ArrayList<>();
    private final List<Tag> inUse = new ArrayList<>();
    private final Deque<Call> finalReads = new ArrayDeque<>();
    private int values;
    private boolean isFinishing;
    private boolean isFinished;

    /** @param answeredCommands receives the name of each command whose reply joins a history */
    ShardedKeysWorkload(RandomGenerator random, Consumer<String> answeredCommands) {
        this.random = random;
        this.answeredCommands = answeredCommands;
    }

    @Override
    public int connections() {
        return CONNECTIONS;
    }

    @Override
    public Command next(int number, long nanos) {
        Connection connection = connections.get(number);
        connection.isFinalRead = isFinishing && connection.planned.isEmpty();
        if (!isFinishing && connection.planned.isEmpty()) {
            connection.planned.addAll(randomCalls());
        }
        connection.pending = connection.isFinalRead ? finalReads.poll() : connection.planned.poll();
        connection.called = nanos;
        return connection.pending == null ? null : connection.pending.command;
    }

    private List<Call> randomCalls() {
        inUse.removeIf(tag -> tag.history.size() >= MAX_OPERATIONS || tag.unanswered >= MAX_UNANSWERED);
        while (inUse.size() < TAGS_IN_USE) {
            tags.add(new Tag(tags.size()));
            inUse.add(tags.get(tags.size() - 1));
        }
        Tag tag = inUse.get(random.nextInt(TAGS_IN_USE));
        int key = random.nextInt(2);
        String value = ++values + ";";
        List<Step> appends = List.of(new Step(Verb.APPEND, 0, value), new Step(Verb.APPEND, 1, value));
        return switch (random.nextInt(14)) {
            case 0, 1, 2 -> List.of(single(tag, new Step(Verb.GET, key, "")));
            case 3, 4, 5, 6 -> List.of(single(tag, appends.get(key)));
            case 7 -> List.of(single(tag, new Step(random.nextBoolean() ? Verb.SET : Verb.DEL, key, value)));
            case 8, 9 -> List.of(mget(inUse.subList(key, TAGS_IN_USE)));
            case 10 -> List.of(mset(tag, value));
            case 11, 12 -> List.of(script(tag, appends));
            default ->
                List.of(
                        new Call(Command.of("MULTI"), List.of()),
                        single(tag, appends.get(0)),
                        single(tag, appends.get(1)),
                        new Call(Command.of("EXEC"), List.of(new Part(tag, appends, 2))));
        };
    }

    private static Call single(Tag tag, Step step) {
        Command command = step.verb == Verb.GET || step.verb == Verb.DEL
                ? Command.of(step.verb.name(), tag.key(step.key))
                : Command.of(step.verb.name(), tag.key(step.key), step.value);
        return new Call(command, List.of(new Part(tag, List.of(step), 1)));
    }

    private static Call mget(List<Tag> read) {
        List<Object> keys = new ArrayList<>();
        List<Part> parts = new ArrayList<>();
        for (int key = 0; key < 2; key++) {
            for (Tag tag : read) {
                keys.add(tag.key(key));
                parts.add(new Part(tag, List.of(new Step(Verb.GET, key, "")), 1));
            }
        }
        return new Call(Command.of("MGET", keys.toArray()), parts);
    }

    private static Call mset(Tag tag, String value) {
        List<Step> steps = List.of(new Step(Verb.SET, 0, value), new Step(Verb.SET, 1, value));
        return new Call(Command.of("MSET", tag.key(0), value, tag.key(1), value), List.of(new Part(tag, steps, 0)));
    }

    private static Call script(Tag tag, List<Step> appends) {
        List<Step> steps =
                List.of(appends.get(0), appends.get(1), new Step(Verb.GET, 0, ""), new Step(Verb.GET, 1, ""));
        return new Call(
                Command.of("EVAL", SCRIPT, 2, tag.key(0), tag.key(1), appends.get(0).value),
                List.of(new Part(tag, steps, 2)));
    }

    /** If the connection was reopened unnoticed within a transaction, the later commands run on their own. */
    @Override
    public void answered(int number, Command command, String answer, long nanos) {
        boolean didNothing = "QUEUED".equals(answer) || "ERR EXEC without MULTI".equals(answer);
        if (didNothing) {
            connections.get(number).pending = null;
            checkIfAllAreRead();
        } else {
            record(number, Collections.singletonList(answer), nanos);
        }
    }

    @Override
    public void received(int number, Command command, Result result, long nanos) {
        if (result instanceof Result.Error error) {
            assertEquals("ERR EXEC without MULTI", error.message(), "the reply to " + command.name());
        }
        StormProgram.super.received(number, command, result, nanos);
    }

    @Override
    public void receivedElements(int number, Command command, List<Result> elements, long nanos) {
        assertTrue(elements.stream().noneMatch(Result::isError), () -> command.name() + " returns " + elements);
        record(
                number,
                elements.stream()
                        .map(each -> each instanceof Result.Nil ? null : each.asString())
                        .toList(),
                nanos);
    }

    private void record(int number, List<String> reply, long nanos) {
        Connection connection = connections.get(number);
        Call call = connection.pending;
        connection.pending = null;
        int expected = call.parts.stream().mapToInt(Part::replies).sum();
        assertTrue(
                expected == 0 ? reply.equals(List.of("OK")) : expected == reply.size(),
                () -> call.command.name() + " returns " + reply);
        answeredCommands.accept(call.command.name());
        int from = 0;
        for (Part part : call.parts) {
            part.tag.history.add(
                    new Operation<>(connection.called, nanos, part.steps, reply.subList(from, from + part.replies)));
            from += part.replies;
        }
        checkIfAllAreRead();
    }

    private void checkIfAllAreRead() {
        if (isFinishing && finalReads.isEmpty() && connections.stream().allMatch(each -> each.pending == null)) {
            isFinished = true;
            tags.forEach(ShardedKeysWorkload::check);
        }
    }

    @Override
    public void unanswered(int number, Command command) {
        Connection connection = connections.get(number);
        Call call = connection.pending;
        connection.pending = null;
        connection.planned.clear();
        for (Part part : call.parts) {
            if (part.steps.get(0).verb != Verb.GET) {
                part.tag.unanswered++;
                part.tag.history.add(new Operation<>(connection.called, Long.MAX_VALUE, part.steps, null));
            }
        }
        if (connection.isFinalRead) {
            finalReads.add(call);
        }
        checkIfAllAreRead();
    }

    @Override
    public void finish() {
        isFinishing = true;
        for (int from = 0; from < tags.size(); from += TAGS_IN_USE) {
            finalReads.add(mget(tags.subList(from, Math.min(tags.size(), from + TAGS_IN_USE))));
        }
    }

    @Override
    public boolean isFinished() {
        return isFinished;
    }

    private static void check(Tag tag) {
        assertEquals(
                Verdict.LINEARIZABLE,
                Linearizability.check(tag.history, new TwoKeysModel(), Long.MAX_VALUE),
                () -> "not linearizable: the tag " + tag.number + " has " + tag.history);
    }

    /** The state has the two values, with an empty string for a missing key. */
    private static final class TwoKeysModel implements Model<List<String>, List<Step>, List<String>> {
        @Override
        public List<String> initial() {
            return List.of("", "");
        }

        @Override
        public List<String> step(List<String> state, List<Step> steps, List<String> reply) {
            List<String> next = new ArrayList<>(state);
            List<String> outputs = new ArrayList<>();
            steps.forEach(step -> outputs.add(apply(step, next)));
            return reply == null || reply.equals(outputs.subList(outputs.size() - reply.size(), outputs.size()))
                    ? next
                    : null;
        }

        private static String apply(Step step, List<String> values) {
            String old = values.get(step.key);
            return switch (step.verb) {
                case GET -> old.isEmpty() ? null : old;
                case SET -> {
                    values.set(step.key, step.value);
                    yield "OK";
                }
                case APPEND -> {
                    values.set(step.key, old + step.value);
                    yield Integer.toString(old.length() + step.value.length());
                }
                case DEL -> {
                    values.set(step.key, "");
                    yield old.isEmpty() ? "0" : "1";
                }
            };
        }
    }
}
