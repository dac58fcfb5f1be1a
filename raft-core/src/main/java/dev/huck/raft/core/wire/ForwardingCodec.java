package dev.huck.raft.core.wire;

import dev.huck.raft.api.Command;
import dev.huck.raft.core.message.Forwarding;
import dev.huck.raft.core.message.Forwarding.Answer;
import dev.huck.raft.core.message.Forwarding.Answers;
import dev.huck.raft.core.message.Forwarding.Closed;
import dev.huck.raft.core.message.Forwarding.Commands;
import dev.huck.raft.core.message.Forwarding.Expected;
import dev.huck.raft.core.message.Forwarding.Item;
import dev.huck.raft.core.message.Forwarding.Left;
import dev.huck.raft.core.message.Forwarding.Open;
import dev.huck.raft.core.message.Forwarding.Opened;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Encodes and decodes the part of a frame that holds a {@link Forwarding} message, after the type byte. */
final class ForwardingCodec {
    static final byte OPEN = 20;
    static final byte OPENED = 21;
    static final byte COMMANDS = 22;
    static final byte ANSWERS = 23;
    static final byte CLOSED = 24;
    static final byte LEFT = 37;
    static final byte EXPECTED = 38;

    /** The encoded sizes of a forwarded command and of a reply, without the command's or reply's own bytes. */
    private static final int ITEM_HEADER = 8 + 1 + 8 + 4;

    private static final int ANSWER_HEADER = 8 + 8 + 4;

    /** Written in place of the consistency to mark a blocking write, whose rank follows its detail field. */
    private static final byte RANKED = -2;

    private ForwardingCodec() {}

    static void write(FrameWriter out, Open m) {
        head(out, OPEN, m);
        out.i64(m.term());
        out.i64(m.nonce());
    }

    static void write(FrameWriter out, Opened m) {
        head(out, OPENED, m);
        out.i64(m.nonce());
        out.i64(m.link());
    }

    static void write(FrameWriter out, Commands m) {
        head(out, COMMANDS, m);
        out.i64(m.link());
        out.i64(m.place());
        out.i32(m.items().size());
        for (Item item : m.items()) {
            out.i64(item.connection());
            out.i8(item.rank() == 0 ? item.consistency() : RANKED);
            out.i64(item.detail());
            if (item.rank() != 0) {
                out.i64(item.rank());
            }
            out.command(item.command());
        }
    }

    static void write(FrameWriter out, Answers m) {
        head(out, ANSWERS, m);
        out.i64(m.link());
        out.i32(m.answers().size());
        for (Answer answer : m.answers()) {
            out.i64(answer.place());
            out.i64(answer.index());
            out.bytes(answer.reply());
        }
    }

    static void write(FrameWriter out, Closed m) {
        head(out, CLOSED, m);
        out.i64(m.link());
        out.i64(m.taken());
    }

    static void write(FrameWriter out, Left m) {
        head(out, LEFT, m);
        out.i64(m.link());
        out.i64(m.connection());
    }

    static void write(FrameWriter out, Expected m) {
        head(out, EXPECTED, m);
        out.i64(m.link());
        out.i64(m.next());
        write(out, m.waiting());
        write(out, m.others());
    }

    private static void write(FrameWriter out, List<Long> places) {
        out.i32(places.size());
        places.forEach(out::i64);
    }

    private static void head(FrameWriter out, byte type, Forwarding message) {
        out.i8(type);
        out.i64(message.from());
        out.i64(message.to());
    }

    static boolean knows(byte type) {
        return (type >= OPEN && type <= CLOSED) || type == LEFT || type == EXPECTED;
    }

    static Forwarding read(byte type, FrameReader in) throws FrameException {
        long from = in.i64();
        long to = in.i64();
        return switch (type) {
            case OPEN -> new Open(from, to, in.i64(), in.i64());
            case OPENED -> new Opened(from, to, in.i64(), in.i64());
            case COMMANDS -> new Commands(from, to, in.i64(), in.i64(), items(in));
            case ANSWERS -> new Answers(from, to, in.i64(), answers(in));
            case CLOSED -> new Closed(from, to, in.i64(), in.i64());
            case LEFT -> new Left(from, to, in.i64(), in.i64());
            case EXPECTED -> new Expected(from, to, in.i64(), in.i64(), places(in), places(in));
            default -> throw new FrameException("message type " + type + " unknown");
        };
    }

    private static List<Item> items(FrameReader in) throws FrameException {
        int count = count(in, ITEM_HEADER);
        List<Item> items = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            long connection = in.i64();
            byte consistency = in.i8();
            long detail = in.i64();
            if (consistency < RANKED || consistency > 2 || detail < 0) {
                throw new FrameException("nonsense: a read at consistency " + consistency + " from index " + detail);
            }
            long rank = consistency == RANKED ? in.i64() : 0;
            if (consistency == RANKED && rank <= 0) {
                throw new FrameException("nonsense: a write of rank " + rank);
            }
            items.add(new Item(connection, Math.max(consistency, -1), detail, rank, command(in.bytes())));
        }
        return items;
    }

    private static Command command(byte[] bytes) throws FrameException {
        try {
            ByteBuffer in = ByteBuffer.wrap(bytes);
            Command command = Command.decode(in);
            if (in.hasRemaining()) {
                throw new FrameException("nonsense: " + in.remaining() + " bytes after a command");
            }
            return command;
        } catch (RuntimeException e) {
            throw new FrameException("nonsense: a command that can't be read: " + e.getMessage());
        }
    }

    private static List<Answer> answers(FrameReader in) throws FrameException {
        int count = count(in, ANSWER_HEADER);
        List<Answer> answers = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            answers.add(new Answer(in.i64(), in.i64(), in.bytes()));
        }
        return answers;
    }

    private static List<Long> places(FrameReader in) throws FrameException {
        int count = in.i32();
        if (count < 0 || count > in.remaining() / Long.BYTES) {
            throw new FrameException("nonsense: " + count + " places in " + in.remaining() + " bytes");
        }
        List<Long> places = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            places.add(in.i64());
        }
        return places;
    }

    private static int count(FrameReader in, int least) throws FrameException {
        int count = in.i32();
        if (count < 1 || count > in.remaining() / least) {
            throw new FrameException("nonsense: " + count + " parts in " + in.remaining() + " bytes");
        }
        return count;
    }
}
