package dev.huck.raft.testkit.sim.cluster;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.core.replica.wire.MalformedFrameException;
import dev.huck.raft.core.replica.wire.PeerCodec;
import dev.huck.runtime.message.PeerMessage;
import dev.huck.runtime.message.RaftMessage;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Collectors;

/** Formats a peer frame as readable text for the trace. */
final class FrameFormatter {
    private FrameFormatter() {}

    static String describe(byte[] frame) {
        long group = SimFrames.groupOf(frame);
        if (group == SimFrames.BUNDLE) {
            return SimFrames.parts(frame).stream().map(FrameFormatter::describe).collect(Collectors.joining(" + "));
        }
        if (group == SimFrames.HEALTH) {
            return "health frame of " + frame.length + " bytes";
        }
        if (group == SimFrames.RELAY) {
            ByteBuffer in = ByteBuffer.wrap(frame).position(SimFrames.HEADER_BYTES);
            return "relay frame of type " + in.get() + " link " + in.getLong() + " token " + in.getLong() + " number "
                    + in.getLong() + " acknowledging " + in.getLong();
        }
        return (group == 0 ? "" : "for group " + group + " ") + describeMessage(frame);
    }

    private static String describeMessage(byte[] frame) {
        PeerMessage message;
        try {
            message = PeerCodec.decode(frame).message();
        } catch (MalformedFrameException e) {
            return "a damaged frame: " + e.getMessage();
        }
        if (message instanceof RaftMessage.Append append) {
            return "Append term " + append.term() + " stream " + append.stream() + " round " + append.round()
                    + " after "
                    + text(append.previous().index(), append.previous().term()) + " entries "
                    + entries(append.entries()) + " commit " + append.commit();
        }
        if (message instanceof RaftMessage.InstallSnapshot piece) {
            return "InstallSnapshot term " + piece.term() + (piece.leader() == piece.from() ? "" : " for the leader")
                    + " stream " + piece.stream() + " of "
                    + text(piece.position().index(), piece.position().term()) + " bytes " + piece.offset() + "+"
                    + piece.bytes().length + " of " + piece.total();
        }
        // The address of an array differs between runs.
        return message.toString().replaceAll("\\[B@\\p{XDigit}+", "bytes");
    }

    private static String entries(List<LogEntry> entries) {
        if (entries.isEmpty()) {
            return "none";
        }
        LogEntry first = entries.get(0);
        LogEntry last = entries.get(entries.size() - 1);
        return text(first.index(), first.term()) + " to " + text(last.index(), last.term());
    }

    private static String text(long index, long term) {
        return index + "@" + term;
    }
}
