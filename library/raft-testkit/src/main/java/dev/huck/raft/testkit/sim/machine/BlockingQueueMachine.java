package dev.huck.raft.testkit.sim.machine;

import static dev.huck.raft.api.Arity.arity;

import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.TimeCorrection;
import dev.huck.raft.api.WriteContext;
import java.io.DataInput;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * A state machine of queues with expiring, unique elements and a blocking {@code take}. It exercises replicated time
 * and blocking commands.
 */
public final class BlockingQueueMachine implements Machine, TimeCorrection.Handler {
    private static final int QUEUES = 3;
    private static final long MILLI = 1_000_000L;
    /** The deadline of an element that never expires. */
    private static final long NEVER = Long.MAX_VALUE;

    /** For each queue, its elements in order, with their deadlines. */
    private final Map<String, Map<String, Long>> queues = new TreeMap<>();

    private final CommandTable commands = CommandTable.builder()
            .write("put", arity(3), this::put)
            .blocking("take", arity(2), this::take, UnaryOperator.identity())
            .read("look", arity(1), this::look)
            .build();

    /** Creates a random command that puts an element, takes an element, or reads a queue. */
    public static Command command(RandomGenerator random) {
        String queue = "q" + random.nextInt(QUEUES);
        return switch (random.nextInt(4)) {
            case 0 -> {
                long millis = random.nextInt(3) == 0 ? 0 : 50 + random.nextInt(3_000);
                yield Command.of("put", queue, Long.toHexString(random.nextLong()), millis);
            }
            case 1 -> Command.of("take", queue, random.nextInt(10) == 0 ? 0 : 1 + random.nextInt(1_000));
            default -> Command.of("look", queue);
        };
    }

    /** Returns all elements that have not been removed. */
    public Set<String> elements() {
        return queues.values().stream()
                .flatMap(queue -> queue.keySet().stream())
                .collect(Collectors.toSet());
    }

    private Map<String, Long> queue(Command command) {
        return queues.computeIfAbsent(command.string(0), none -> new LinkedHashMap<>());
    }

    private void put(WriteContext context, Command command, Reply reply) {
        long millis = command.integer(2);
        queue(command).put(command.string(1), millis == 0 ? NEVER : context.nanos() + millis * MILLI);
        reply.ok();
        context.signal(topic(command));
    }

    private static byte[] topic(Command command) {
        return command.string(0).getBytes(StandardCharsets.UTF_8);
    }

    private void take(WriteContext context, Command command, Reply reply) {
        Iterator<Map.Entry<String, Long>> elements = queue(command).entrySet().iterator();
        while (elements.hasNext()) {
            Map.Entry<String, Long> next = elements.next();
            if (!context.isPast(next.getValue())) {
                elements.remove();
                reply.simple(next.getKey());
                return;
            }
        }
        if (!context.await(Duration.ofMillis(command.integer(1)), topic(command))) {
            reply.simple("");
        }
    }

    private void look(ReadContext context, Command command, Reply reply) {
        Map<String, Long> queue = queues.getOrDefault(command.string(0), Map.of());
        reply.simple(queue.entrySet().stream()
                .filter(each -> !context.isPast(each.getValue()))
                .map(Map.Entry::getKey)
                .collect(Collectors.joining(" ")));
    }

    @Override
    public void command(Applier applier, Command command) {
        commands.dispatch(applier, command);
    }

    @Override
    public long nextTick() {
        return queues.values().stream()
                .flatMap(queue -> queue.values().stream())
                .mapToLong(Long::longValue)
                .min()
                .orElse(NEVER);
    }

    @Override
    public void tick(WriteContext context) {
        queues.values().forEach(queue -> queue.values().removeIf(deadline -> deadline <= context.nanos()));
    }

    @Override
    public void timeCorrected(WriteContext context, TimeCorrection correction) {
        queues.values().forEach(queue -> queue.replaceAll((element, deadline) -> correction.move(deadline)));
    }

    @Override
    public CommandTable commands() {
        return commands;
    }

    @Override
    public Snapshot snapshot() {
        StringBuilder all = new StringBuilder();
        queues.forEach((name, queue) -> queue.forEach((element, deadline) -> all.append(name)
                .append(' ')
                .append(element)
                .append(' ')
                .append(deadline)
                .append('\n')));
        return out -> out.writeUTF(all.toString());
    }

    @Override
    public void restore(DataInput in) throws IOException {
        in.readUTF()
                .lines()
                .map(line -> line.split(" "))
                .forEach(words -> queues.computeIfAbsent(words[0], none -> new LinkedHashMap<>())
                        .put(words[1], Long.valueOf(words[2])));
    }
}
