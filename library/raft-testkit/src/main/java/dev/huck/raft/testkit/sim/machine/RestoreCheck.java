package dev.huck.raft.testkit.sim.machine;

import dev.huck.common.Texts;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.DiskState;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.SchemaAware;
import dev.huck.raft.testkit.sim.machine.FieldComparison.Difference;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Compares a typed service or a JSON machine with a copy that was restored from its snapshot: field by field, and by the results of
 * reads. Snapshots and checksums can't show what a snapshot leaves out.
 */
public final class RestoreCheck {
    private static final int MAX_READS_PER_NAME = 8;
    private static final int MAX_COMMAND_BYTES = 1 << 16;
    private static final int MAX_SHOWN_CHARS = 120;

    /** A read may be random, or count the calls. So a difference counts only if it is the same this many times. */
    private static final int REPETITIONS = 20;

    private final Set<String> notCompared;

    /** The latest distinct commands of each name, by their encoding. */
    private final Map<String, Map<ByteBuffer, Command>> commands = new TreeMap<>();

    /** The fields that reads fill, such as caches, or that differ between any two instances. */
    private final Set<Field> localFields = new HashSet<>();

    /** @param notCompared the names of the fields and reads that may differ */
    public RestoreCheck(Set<String> notCompared) {
        this.notCompared = notCompared;
    }

    /** Whether a state machine has its state in a user's object in the heap. */
    public static boolean appliesTo(Machine machine) {
        return SchemaAware.of(machine).stateObject().isPresent()
                && machine.capability(DiskState.class).isEmpty();
    }

    /** Notes a command, which later checks repeat if it is a read. Thread-safe. */
    public synchronized void record(Command command) {
        if (command.encodedLength() > MAX_COMMAND_BYTES) {
            return;
        }
        // The command may share its array with a connection's buffer.
        ByteBuffer encoded = ByteBuffer.allocate(command.encodedLength());
        command.encode(encoded);
        encoded.flip();
        Map<ByteBuffer, Command> latest = commands.computeIfAbsent(command.name(), any -> new LinkedHashMap<>());
        latest.remove(encoded);
        latest.put(encoded, Command.decode(encoded.duplicate()));
        if (latest.size() > MAX_READS_PER_NAME) {
            latest.remove(latest.keySet().iterator().next());
        }
    }

    private synchronized List<Command> recordedCommands() {
        return commands.values().stream()
                .flatMap(latest -> latest.values().stream())
                .toList();
    }

    /**
     * Returns a sentence about the first field or read that differs.
     *
     * @param restored has executed nothing since it was restored
     * @param spare restores a second copy; called at most once
     * @param index the log index that the reads see
     * @param nanos the replicated time that the reads see
     */
    public Optional<String> firstDifference(
            Machine original, Machine restored, Supplier<Machine> spare, long index, long nanos) {
        // No snapshot has a field whose version is not in use. Upgrades have a check of their own for that.
        if (!appliesTo(original) || SchemaAware.of(original).earlyUse().isPresent()) {
            return Optional.empty();
        }
        List<Command> reads = recordedCommands();
        ReadRunner runner = new ReadRunner(index, nanos);
        Supplier<Machine> used = () -> {
            Machine machine = spare.get();
            reads.forEach(read -> runner.resultOf(machine, read));
            return machine;
        };
        return firstChangedField(original, restored, used)
                .map(RestoreCheck::describe)
                .or(() -> compareReads(original, restored, reads, runner));
    }

    /** Like {@link #firstDifference}, but runs no reads, and returns only the path of the field. */
    public Optional<String> pathOfChangedField(Machine original, Machine restored, Supplier<Machine> spare) {
        return appliesTo(original)
                ? firstChangedField(original, restored, spare).map(Difference::path)
                : Optional.empty();
    }

    /** A field in which the two copies differ from each other is no state. */
    private Optional<Difference> firstChangedField(Machine original, Machine restored, Supplier<Machine> spare) {
        if (compareFields(original, restored).isEmpty()) {
            return Optional.empty();
        }
        compareFields(spare.get(), restored).forEach(local -> localFields.add(local.field()));
        return compareFields(original, restored).stream().findFirst();
    }

    private List<Difference> compareFields(Machine one, Machine other) {
        SchemaAware holder = SchemaAware.of(one);
        return FieldComparison.between(
                holder.stateObject().orElseThrow(),
                SchemaAware.of(other).stateObject().orElseThrow(),
                holder.getClass(),
                field -> !localFields.contains(field) && isCompared(field.getName()));
    }

    private boolean isCompared(String name) {
        return notCompared.stream().noneMatch(name::equalsIgnoreCase);
    }

    private static String describe(Difference difference) {
        return "the field " + difference.path() + " is " + shown(difference.one()) + ", but "
                + shown(difference.other())
                + " after a restore from a snapshot. Save and load the field. If it is no state,"
                + " mark it transient, or call notComparing(\""
                + difference.field().getName() + "\")";
    }

    private Optional<String> compareReads(Machine original, Machine restored, List<Command> reads, ReadRunner runner) {
        for (Command read : reads) {
            if (!isCompared(read.name())) {
                continue;
            }
            String before = runner.resultOf(original, read);
            String after = runner.resultOf(restored, read);
            if (!hasSameWords(before, after)
                    && isRepeatable(original, read, before, reads, runner)
                    && isRepeatable(restored, read, after, reads, runner)
                    // A clock may have advanced once between the two machines.
                    && before.equals(runner.resultOf(original, read))) {
                int from = Arrays.mismatch(before.toCharArray(), after.toCharArray()) - MAX_SHOWN_CHARS / 2;
                return Optional.of("the read '" + shown(DeterminismCheckingMachine.text(read)) + "' gives "
                        + shown(before, from) + ", but " + shown(after, from)
                        + " after a restore from a snapshot. Rebuild each"
                        + " transient field that it uses in a RestoreListener. If the nodes may answer differently, call"
                        + " notComparing(\"" + read.name() + "\")");
            }
        }
        return Optional.empty();
    }

    private static boolean isRepeatable(
            Machine machine, Command read, String result, List<Command> all, ReadRunner runner) {
        for (int i = 0; i < REPETITIONS; i++) {
            all.forEach(each -> runner.resultOf(machine, each));
            if (!result.equals(runner.resultOf(machine, read))) {
                return false;
            }
        }
        return true;
    }

    /** A rebuilt index or hash table may list the same elements in another order. */
    private static boolean hasSameWords(String one, String other) {
        return one.equals(other) || sortedWords(one).equals(sortedWords(other));
    }

    private static List<String> sortedWords(String result) {
        return Arrays.stream(result.split("[\\s,;'\"\\[\\]{}]", -1)).sorted().toList();
    }

    private static String shown(String text) {
        return Texts.shortened(text, MAX_SHOWN_CHARS);
    }

    private static String shown(String text, int from) {
        return from <= 0 ? shown(text) : "..." + shown(text.substring(from));
    }
}
