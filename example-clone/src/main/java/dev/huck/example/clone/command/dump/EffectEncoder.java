package dev.huck.example.clone.command.dump;

import dev.huck.example.clone.store.ReplicationEffects.Effect;
import dev.huck.raft.api.Command;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;

/** Encodes the effects of one write in RESP. Each write begins and ends in database 0, so a follower may start after any of them. */
final class EffectEncoder {
    private static final Command MULTI = Command.of("MULTI");
    private static final Command EXEC = Command.of("EXEC");

    /** The most bytes that precede and follow an argument. */
    private static final int FRAMING_BYTES = 32;

    private final ByteBuffer buffer = ByteBuffer.allocate(8 << 10);
    private final Consumer<ByteBuffer> output;

    EffectEncoder(Consumer<ByteBuffer> output) {
        this.output = output;
    }

    void write(List<Effect> effects, boolean isAtomic) {
        boolean isTransaction = isAtomic && effects.size() > 1;
        if (isTransaction) {
            write(MULTI);
        }
        int database = 0;
        for (int i = 0; i < effects.size(); i++) {
            database = select(database, effects.get(i).database());
            write(effects.get(i).command());
        }
        select(database, 0);
        if (isTransaction) {
            write(EXEC);
        }
        flush();
    }

    private int select(int current, int wanted) {
        if (current != wanted) {
            write(Command.of("SELECT", wanted));
        }
        return wanted;
    }

    private void write(Command command) {
        writeHeader('*', command.count() + 1);
        writeBulk(ByteBuffer.wrap(command.name().getBytes(StandardCharsets.ISO_8859_1)));
        for (int i = 0; i < command.count(); i++) {
            writeBulk(command.buffer(i));
        }
    }

    private void writeBulk(ByteBuffer bytes) {
        writeHeader('$', bytes.remaining());
        if (bytes.remaining() + FRAMING_BYTES > buffer.remaining()) {
            flush();
            output.accept(bytes);
        } else {
            buffer.put(bytes);
        }
        buffer.put((byte) '\r').put((byte) '\n');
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
        buffer.put((byte) '\r').put((byte) '\n');
    }

    private void flush() {
        output.accept(buffer.flip());
        buffer.clear();
    }
}
