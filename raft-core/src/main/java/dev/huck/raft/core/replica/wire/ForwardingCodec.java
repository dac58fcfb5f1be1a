package dev.huck.raft.core.replica.wire;

import dev.huck.raft.api.Command;
import dev.huck.runtime.message.ForwardingMessage;
import dev.huck.runtime.message.ForwardingMessage.ClientDisconnected;
import dev.huck.runtime.message.ForwardingMessage.CommandBatch;
import dev.huck.runtime.message.ForwardingMessage.ForwardedCommand;
import dev.huck.runtime.message.ForwardingMessage.ForwardedReply;
import dev.huck.runtime.message.ForwardingMessage.LinkClosed;
import dev.huck.runtime.message.ForwardingMessage.LinkOpened;
import dev.huck.runtime.message.ForwardingMessage.OpenLink;
import dev.huck.runtime.message.ForwardingMessage.OutstandingCommands;
import dev.huck.runtime.message.ForwardingMessage.ReplyBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** The type bytes of {@link ForwardingMessage}s, and the decoding of the part of a frame that follows such a byte. */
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
    static final byte RANKED = -2;

    private ForwardingCodec() {}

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
            long leastDetail = consistency == ForwardedCommand.APPEND ? 1 : 0;
            if (consistency < ForwardedCommand.APPEND || consistency > 2 || detail < leastDetail) {
                throw new MalformedFrameException(
                        "nonsense: a read at consistency " + consistency + " from index " + detail);
            }
            long rank = consistency == RANKED ? in.i64() : 0;
            if (consistency == RANKED && rank <= 0) {
                throw new MalformedFrameException("nonsense: a write of rank " + rank);
            }
            int kind = consistency == RANKED ? ForwardedCommand.WRITE : consistency;
            items.add(new ForwardedCommand(connection, kind, detail, rank, command(in.bytes())));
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
