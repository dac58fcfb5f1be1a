package dev.huck.raft.core.replica.wire;

import dev.huck.raft.api.Command;
import dev.huck.raft.core.model.message.ForwardingMessage;
import dev.huck.raft.core.model.message.ForwardingMessage.ClientDisconnected;
import dev.huck.raft.core.model.message.ForwardingMessage.CommandBatch;
import dev.huck.raft.core.model.message.ForwardingMessage.ForwardedCommand;
import dev.huck.raft.core.model.message.ForwardingMessage.ForwardedReply;
import dev.huck.raft.core.model.message.ForwardingMessage.LinkClosed;
import dev.huck.raft.core.model.message.ForwardingMessage.LinkOpened;
import dev.huck.raft.core.model.message.ForwardingMessage.OpenLink;
import dev.huck.raft.core.model.message.ForwardingMessage.OutstandingCommands;
import dev.huck.raft.core.model.message.ForwardingMessage.ReplyBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Encodes and decodes the part of a frame that holds a {@link ForwardingMessage} message, after the type byte. */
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

    static void write(PeerFrameWriter out, OpenLink m) {
        writeHeader(out, OPEN, m);
        out.i64(m.term());
        out.i64(m.nonce());
    }

    static void write(PeerFrameWriter out, LinkOpened m) {
        writeHeader(out, OPENED, m);
        out.i64(m.nonce());
        out.i64(m.link());
    }

    static void write(PeerFrameWriter out, CommandBatch m) {
        writeHeader(out, COMMANDS, m);
        out.i64(m.link());
        out.i64(m.sequence());
        out.i32(m.items().size());
        for (ForwardedCommand item : m.items()) {
            out.i64(item.connection());
            out.i8(item.rank() == 0 ? item.consistency() : RANKED);
            out.i64(item.detail());
            if (item.rank() != 0) {
                out.i64(item.rank());
            }
            out.command(item.command());
        }
    }

    static void write(PeerFrameWriter out, ReplyBatch m) {
        writeHeader(out, ANSWERS, m);
        out.i64(m.link());
        out.i32(m.answers().size());
        for (ForwardedReply answer : m.answers()) {
            out.i64(answer.sequence());
            out.i64(answer.index());
            out.bytes(answer.reply());
        }
    }

    static void write(PeerFrameWriter out, LinkClosed m) {
        writeHeader(out, CLOSED, m);
        out.i64(m.link());
        out.i64(m.taken());
    }

    static void write(PeerFrameWriter out, ClientDisconnected m) {
        writeHeader(out, LEFT, m);
        out.i64(m.link());
        out.i64(m.connection());
    }

    static void write(PeerFrameWriter out, OutstandingCommands m) {
        writeHeader(out, EXPECTED, m);
        out.i64(m.link());
        out.i64(m.next());
        write(out, m.waiting());
        write(out, m.others());
    }

    private static void write(PeerFrameWriter out, List<Long> sequences) {
        out.i32(sequences.size());
        sequences.forEach(out::i64);
    }

    private static void writeHeader(PeerFrameWriter out, byte type, ForwardingMessage message) {
        out.i8(type);
        out.i64(message.from());
        out.i64(message.to());
    }

    static boolean knows(byte type) {
        return (type >= OPEN && type <= CLOSED) || type == LEFT || type == EXPECTED;
    }

    static ForwardingMessage read(byte type, PeerFrameReader in) throws MalformedFrameException {
        long from = in.i64();
        long to = in.i64();
        return switch (type) {
            case OPEN -> new OpenLink(from, to, in.i64(), in.i64());
            case OPENED -> new LinkOpened(from, to, in.i64(), in.i64());
            case COMMANDS -> new CommandBatch(from, to, in.i64(), in.i64(), items(in));
            case ANSWERS -> new ReplyBatch(from, to, in.i64(), answers(in));
            case CLOSED -> new LinkClosed(from, to, in.i64(), in.i64());
            case LEFT -> new ClientDisconnected(from, to, in.i64(), in.i64());
            case EXPECTED -> new OutstandingCommands(from, to, in.i64(), in.i64(), sequences(in), sequences(in));
            default -> throw new MalformedFrameException("message type " + type + " unknown");
        };
    }

    private static List<ForwardedCommand> items(PeerFrameReader in) throws MalformedFrameException {
        int count = count(in, ITEM_HEADER);
        List<ForwardedCommand> items = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            long connection = in.i64();
            byte consistency = in.i8();
            long detail = in.i64();
            if (consistency < RANKED || consistency > 2 || detail < 0) {
                throw new MalformedFrameException(
                        "nonsense: a read at consistency " + consistency + " from index " + detail);
            }
            long rank = consistency == RANKED ? in.i64() : 0;
            if (consistency == RANKED && rank <= 0) {
                throw new MalformedFrameException("nonsense: a write of rank " + rank);
            }
            items.add(new ForwardedCommand(connection, Math.max(consistency, -1), detail, rank, command(in.bytes())));
        }
        return items;
    }

    static Command command(byte[] bytes) throws MalformedFrameException {
        try {
            ByteBuffer in = ByteBuffer.wrap(bytes);
            Command command = Command.decode(in);
            if (in.hasRemaining()) {
                throw new MalformedFrameException("nonsense: " + in.remaining() + " bytes after a command");
            }
            return command;
        } catch (RuntimeException e) {
            throw new MalformedFrameException("nonsense: a command that can't be read: " + e.getMessage());
        }
    }

    private static List<ForwardedReply> answers(PeerFrameReader in) throws MalformedFrameException {
        int count = count(in, ANSWER_HEADER);
        List<ForwardedReply> answers = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            answers.add(new ForwardedReply(in.i64(), in.i64(), in.bytes()));
        }
        return answers;
    }

    private static List<Long> sequences(PeerFrameReader in) throws MalformedFrameException {
        int count = in.i32();
        if (count < 0 || count > in.remaining() / Long.BYTES) {
            throw new MalformedFrameException("nonsense: " + count + " places in " + in.remaining() + " bytes");
        }
        List<Long> sequences = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            sequences.add(in.i64());
        }
        return sequences;
    }

    private static int count(PeerFrameReader in, int minBytesEach) throws MalformedFrameException {
        int count = in.i32();
        if (count < 1 || count > in.remaining() / minBytesEach) {
            throw new MalformedFrameException("nonsense: " + count + " parts in " + in.remaining() + " bytes");
        }
        return count;
    }
}
