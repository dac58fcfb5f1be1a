package dev.huck.runtime.reply;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.btree.stored.TableStoreError;
import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Snapshot;
import java.io.DataInput;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class EscapedErrorHashTest {
    private static final class IdleMachine implements Machine {
        @Override
        public void command(Applier applier, Command command) {}

        @Override
        public Snapshot snapshot() {
            return out -> {};
        }

        @Override
        public void restore(DataInput in) {}
    }

    @Test
    void escapedErrorHasTheHashThatReleasedNodesCompute() {
        ReplyCodec sent = new ReplyCodec();
        ExactlyOneReplyGuard guard = new ExactlyOneReplyGuard(() -> {});
        guard.begin(sent);
        guard.writtenBy(new IdleMachine());
        guard.array(2);
        guard.replace("BUSY the room is taken");

        long released = DeterministicHash.mix(DeterministicHash.mix(0, ResultHash.ERROR), "BUSY the room is taken");
        assertEquals(released, guard.resultHash());
        assertEquals(released, guard.alternateHash());
        assertEquals(
                "APPERR BUSY the room is taken", ReplyCodec.errorOf(sent.take().get(0)));
    }

    @Test
    void failureOfTheTableStoreIsNotEscapedSoThatClientsAskAnotherNode() {
        ReplyCodec sent = new ReplyCodec();
        ExactlyOneReplyGuard guard = new ExactlyOneReplyGuard(() -> {});
        guard.beginRead(sent);
        guard.writtenBy(new IdleMachine());
        guard.array(2);
        guard.failRead("a test", new TableStoreError(new IOException("Input/output error")));

        assertEquals(
                ApplicationErrors.UNREADABLE_TABLES,
                ReplyCodec.errorOf(sent.take().get(0)));
    }
}
