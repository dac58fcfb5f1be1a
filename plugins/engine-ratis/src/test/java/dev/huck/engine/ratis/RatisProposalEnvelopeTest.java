package dev.huck.engine.ratis;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.runtime.entry.LogEntryCodec;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.junit.jupiter.api.Test;

/** Checks how an entry of Ratis's log is converted for the state machine. */
class RatisProposalEnvelopeTest {
    private static final byte[] PAYLOAD = LogEntryCodec.commands(1, 2, List.of(Command.of("add")));

    private static LogEntry committed(long term, long proposedIn) {
        LogEntryProto entry = LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(6)
                .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder()
                        .setLogData(new RatisProposalEnvelope(1, 2, proposedIn, PAYLOAD).encode()))
                .build();
        return RatisStateMachineAdapter.toHuckEntry(entry, RatisStateMachineAdapter.envelope(entry));
    }

    @Test
    void entryCommittedInItsProposalTermKeepsItsPayload() {
        LogEntry entry = committed(4, 4);
        assertEquals(7, entry.index(), "Ratis counts from 0");
        assertEquals(4, entry.term());
        assertArrayEquals(PAYLOAD, entry.payload());
    }

    /** The proposing node has already proposed the entry again, so its commands would otherwise run twice. */
    @Test
    void entryCommittedInALaterTermBecomesANoOp() {
        LogEntry entry = committed(5, 4);
        assertEquals(7, entry.index());
        assertEquals(LogEntryCodec.NOOP, LogEntryCodec.type(entry.payload()));
    }

    @Test
    void internalEntriesOfRatisBecomeNoOps() {
        LogEntryProto own = LogEntryProto.newBuilder().setTerm(1).setIndex(0).build();
        LogEntry entry = RatisStateMachineAdapter.toHuckEntry(own, RatisStateMachineAdapter.envelope(own));
        assertEquals(1, entry.index());
        assertEquals(LogEntryCodec.NOOP, LogEntryCodec.type(entry.payload()));
    }
}
