package dev.huck.engine.ratis;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.spi.Transport;
import dev.huck.runtime.cluster.ProgramSummary;
import java.nio.ByteBuffer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and answers the requests that members send to each other as stale reads. The first byte is the request's type,
 * which distinguishes it from the text of an invitation.
 *
 * @param transport answers commands about this node's clients
 * @param frames receives the relay's frames
 * @param versions returns this node's report for a version in use
 * @param appliedIndex returns the index that this node's state machine has reached
 * @param program this node's program
 * @param hasGroups tells whether the cluster has further groups, and all its nodes speak protocol 5
 * @param clock returns what this node tells about its clock
 */
record PeerRequestHandler(
        Transport transport,
        Consumer<byte[]> frames,
        IntFunction<VersionReport> versions,
        LongSupplier appliedIndex,
        ProgramSummary program,
        BooleanSupplier hasGroups,
        Supplier<String> clock) {

    private static final byte COMMAND = 0;
    private static final byte FRAME = 1;
    /** Without an argument, this is the third release's question whether a node supports groups. */
    private static final byte VERSIONS = 2;

    private static final byte APPLIED_INDEX = 3;
    private static final byte HAS_GROUPS = 4;
    private static final byte PROGRAM = 5;

    /** Returns a request for another member's transport. */
    static Message command(Command command) {
        ByteBuffer bytes = ByteBuffer.allocate(1 + command.encodedLength()).put(COMMAND);
        command.encode(bytes);
        return Message.valueOf(ByteString.copyFrom(bytes.flip()));
    }

    static Message frame(byte[] frame) {
        return Message.valueOf(ByteString.copyFrom(new byte[] {FRAME}).concat(UnsafeByteOperations.unsafeWrap(frame)));
    }

    /** Returns a request for a {@link VersionReport}. Builds without groups answer with an error. */
    static Message versions(int inUse) {
        return Message.valueOf(ByteString.copyFrom(ByteBuffer.allocate(1 + Integer.BYTES)
                .put(VERSIONS)
                .putInt(inUse)
                .flip()));
    }

    /** Returns a request for a clock. It is a longer request for versions, so that an earlier release answers it, without a clock. */
    static Message clockRequest() {
        return Message.valueOf(versions(1).getContent().concat(ByteString.copyFrom(new byte[1])));
    }

    /** Returns a request that is answered with a number. */
    static Message appliedIndexRequest() {
        return Message.valueOf(ByteString.copyFrom(new byte[] {APPLIED_INDEX}));
    }

    /** Returns a request that is answered with a boolean. */
    static Message hasGroupsRequest() {
        return Message.valueOf(ByteString.copyFrom(new byte[] {HAS_GROUPS}));
    }

    /** Returns a request for a {@link ProgramSummary}. */
    static Message programRequest() {
        return Message.valueOf(ByteString.copyFrom(new byte[] {PROGRAM}));
    }

    private VersionReport report(ByteString argument) {
        return argument.isEmpty()
                ? new VersionReport(null, 0)
                : versions.apply(argument.asReadOnlyByteBuffer().getInt());
    }

    /** Returns the answer; null if the message is of another kind. */
    @Nullable
    Message answer(Message request) {
        ByteString bytes = request.getContent();
        return switch (bytes.isEmpty() ? -1 : bytes.byteAt(0)) {
            case COMMAND ->
                Message.valueOf(transport.answerPeer(
                        Command.decode(ByteBuffer.wrap(bytes.substring(1).toByteArray()))));
            case FRAME -> {
                frames.accept(bytes.substring(1).toByteArray());
                yield Message.EMPTY;
            }
            case VERSIONS ->
                Message.valueOf(
                        bytes.size() > 1 + Integer.BYTES
                                ? clock.get()
                                : report(bytes.substring(1)).encode());
            case APPLIED_INDEX -> Message.valueOf(Long.toString(appliedIndex.getAsLong()));
            case HAS_GROUPS -> Message.valueOf(Boolean.toString(hasGroups.getAsBoolean()));
            case PROGRAM -> Message.valueOf(program.encode());
            default -> null;
        };
    }
}
