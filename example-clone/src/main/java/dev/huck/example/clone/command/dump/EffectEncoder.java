package dev.huck.example.clone.command.dump;

import dev.huck.example.clone.store.ReplicationEffects;
import dev.huck.raft.api.Command;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the effects of one write after another in RESP, into a backlog. Each write begins and ends in database 0, so a follower may
 * start after any of them.
 */
final class EffectEncoder implements ReplicationEffects.Sink {
    private static final Command MULTI = Command.of("MULTI");
    private static final Command EXEC = Command.of("EXEC");

    /** The most bytes that precede and follow an argument. */
    private static final int FRAMING_BYTES = 32;

    private static final long NOT_SKIPPED = -1;

    private final ByteBuffer buffer = ByteBuffer.allocate(8 << 10);
    private final Consumer<ByteBuffer> output;
    private final LongConsumer gaps;
    private final Supplier<Runnable> savepoints;

    private boolean isInWrite;
    private boolean isAtomic;
    private long effects;
    private int selected;

    /** The first effect of a write waits, because only a second one shows that the write needs a transaction. */
    private @Nullable Effect first;

    /** @param uncopied further arguments of the command, each in pieces */
    private record Effect(int database, Command command, List<List<ByteBuffer>> uncopied, long skippedBytes) {}

    /**
     * @param gaps takes the number of bytes that are left out after the output so far
     * @param savepoints supplies a task that takes back the output and the gaps from now on
     */
    EffectEncoder(Consumer<ByteBuffer> output, LongConsumer gaps, Supplier<Runnable> savepoints) {
        this.savepoints = savepoints;
        this.output = output;
        this.gaps = gaps;
    }

    /** @param atomic whether a follower must apply the effects until {@link #end} as a whole */
    void begin(boolean atomic) {
        isInWrite = true;
        isAtomic = atomic;
        effects = 0;
    }

    boolean isInWrite() {
        return isInWrite;
    }

    @Override
    public void add(int database, Command command) {
        add(new Effect(database, command, List.of(), NOT_SKIPPED));
    }

    @Override
    public void add(int database, String name, List<List<ByteBuffer>> arguments) {
        add(new Effect(database, Command.of(name), arguments, NOT_SKIPPED));
    }

    @Override
    public void skip(int database, Command withEmptyValue, long valueBytes) {
        // The value's length is written in place of the digit 0.
        add(new Effect(
                database,
                withEmptyValue,
                List.of(),
                valueBytes + Long.toString(valueBytes).length() - 1));
    }

    @Override
    public Runnable savepoint() {
        flush();
        Runnable truncate = savepoints.get();
        long effectsBefore = effects;
        int selectedBefore = selected;
        Effect firstBefore = first;
        return () -> {
            buffer.clear();
            truncate.run();
            effects = effectsBefore;
            selected = selectedBefore;
            first = firstBefore;
        };
    }

    private void add(Effect effect) {
        if (++effects == 1) {
            first = effect;
            return;
        } else if (effects == 2 && isAtomic) {
            write(MULTI);
        }
        writeFirst();
        write(effect);
    }

    /** Returns whether the write had any effect. */
    boolean end() {
        isInWrite = false;
        if (effects == 0) {
            return false;
        }
        writeFirst();
        select(0);
        if (effects > 1 && isAtomic) {
            write(EXEC);
        }
        flush();
        return true;
    }

    private void writeFirst() {
        if (first != null) {
            write(first);
            first = null;
        }
    }

    private void write(Effect effect) {
        select(effect.database());
        write(effect.command(), effect.uncopied());
        if (effect.skippedBytes() != NOT_SKIPPED) {
            flush();
            gaps.accept(effect.skippedBytes());
        }
    }

    private void select(int database) {
        if (selected != database) {
            selected = database;
            write(Command.of("SELECT", database));
        }
    }

    private void write(Command command) {
        write(command, List.of());
    }

    private void write(Command command, List<List<ByteBuffer>> uncopied) {
        writeHeader('*', command.count() + uncopied.size() + 1);
        writeBulk(ByteBuffer.wrap(command.name().getBytes(StandardCharsets.ISO_8859_1)));
        for (int i = 0; i < command.count(); i++) {
            writeBulk(command.buffer(i));
        }
        for (int i = 0; i < uncopied.size(); i++) {
            List<ByteBuffer> pieces = uncopied.get(i);
            writeHeader('$', pieces.stream().mapToInt(ByteBuffer::remaining).sum());
            pieces.forEach(piece -> writeBytes(piece.duplicate()));
            writeLineBreak();
        }
    }

    private void writeBulk(ByteBuffer bytes) {
        writeHeader('$', bytes.remaining());
        writeBytes(bytes);
        writeLineBreak();
    }

    private void writeLineBreak() {
        buffer.put((byte) '\r').put((byte) '\n');
    }

    private void writeBytes(ByteBuffer bytes) {
        if (bytes.remaining() + FRAMING_BYTES > buffer.remaining()) {
            flush();
            output.accept(bytes);
        } else {
            buffer.put(bytes);
        }
    }

    private void writeHeader(char type, int number) {
        if (buffer.remaining() < FRAMING_BYTES) {
            flush();
        }
        buffer.put((byte) type);
        int unit = 1;
        while (unit <= number / 10) {
            unit *= 10;
        }
        for (; unit > 0; unit /= 10) {
            buffer.put((byte) ('0' + number / unit % 10));
        }
        writeLineBreak();
    }

    private void flush() {
        output.accept(buffer.flip());
        buffer.clear();
    }
}
