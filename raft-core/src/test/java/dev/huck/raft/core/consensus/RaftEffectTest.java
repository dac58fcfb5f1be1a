package dev.huck.raft.core.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.admin.Role;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.DataLossCause;
import dev.huck.runtime.cluster.RejectionReason;
import dev.huck.runtime.message.RaftMessage;
import dev.huck.runtime.message.RaftMessage.TimeoutNow;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that no effect is lost on its way to the handler that carries it out. */
class RaftEffectTest {

    @Test
    void everyKindOfEffectReachesTheHandlerOnce() {
        LogPosition at = new LogPosition(1, 1);
        RaftMessage message = new TimeoutNow(1, 2, 1);
        List<RaftEffect> effects = List.of(
                new RaftEffect.Persist(1, null, null, 0, List.of(), 0, false),
                new RaftEffect.Send(message),
                new RaftEffect.SendAfterPersist(1, message),
                new RaftEffect.Apply(List.of()),
                new RaftEffect.ReadEntries(1, 1, 1),
                new RaftEffect.ReadSalvagedTail(1, 1, 1),
                new RaftEffect.EndLogRepair(),
                new RaftEffect.Proposed(1, at),
                new RaftEffect.Rejected(1, RejectionReason.BUSY),
                new RaftEffect.ReadReady(1, 1),
                new RaftEffect.RoleChanged(Role.LEADER, 1, 1),
                new RaftEffect.ConfigurationChanged(Configuration.EMPTY),
                new RaftEffect.MembershipChangeEnded(1, null, true),
                new RaftEffect.TakeSnapshot(),
                new RaftEffect.ReadSnapshotChunk(2, 1, at, 0),
                new RaftEffect.StoreSnapshotChunk(at, 1, 0, new byte[1]),
                new RaftEffect.RestoreStateMachine(at),
                new RaftEffect.EndRecovery(),
                new RaftEffect.RecoveryWaiting(DataLossCause.POWER, List.of()),
                new RaftEffect.DataLossAccepted(at));
        List<RaftEffect> handled = new ArrayList<>();
        effects.forEach(effect -> effect.handle(new RecordingHandler(handled)));
        assertEquals(effects, handled);
    }

    private record RecordingHandler(List<RaftEffect> handled) implements RaftEffect.Handler {
        @Override
        public void on(RaftEffect.Persist effect) {
            handled.add(effect);
        }

        @Override
        public void on(RaftEffect.Send effect) {
            handled.add(effect);
        }

        @Override
        public void on(RaftEffect.SendAfterPersist effect) {
            handled.add(effect);
        }

        @Override
        public void on(RaftEffect.Apply effect) {
            handled.add(effect);
        }

        @Override
        public void on(RaftEffect.ReadEntries effect) {
            handled.add(effect);
        }

        @Override
        public void on(RaftEffect.ReadSalvagedTail effect) {
            handled.add(effect);
        }

        @Override
        public void on(RaftEffect.EndLogRepair effect) {
            handled.add(effect);
        }

        @Override
        public void on(RaftEffect.Proposed effect) {
            handled.add(effect);
        }

        @Override
        public void on(RaftEffect.Rejected effect) {
            handled.add(effect);
        }

        @Override
        public void on(RaftEffect.ReadReady effect) {
            handled.add(effect);
        }

        @Override
        public void on(RaftEffect.RoleChanged effect) {
            handled.add(effect);
        }

        @Override
        public void on(RaftEffect.ConfigurationChanged effect) {
            handled.add(effect);
        }

        @Override
        public void on(RaftEffect.MembershipChangeEnded effect) {
            handled.add(effect);
        }

        @Override
        public void on(RaftEffect.TakeSnapshot effect) {
            handled.add(effect);
        }

        @Override
        public void on(RaftEffect.ReadSnapshotChunk effect) {
            handled.add(effect);
        }

        @Override
        public void on(RaftEffect.StoreSnapshotChunk effect) {
            handled.add(effect);
        }

        @Override
        public void on(RaftEffect.RestoreStateMachine effect) {
            handled.add(effect);
        }

        @Override
        public void on(RaftEffect.EndRecovery effect) {
            handled.add(effect);
        }

        @Override
        public void on(RaftEffect.RecoveryWaiting effect) {
            handled.add(effect);
        }

        @Override
        public void on(RaftEffect.DataLossAccepted effect) {
            handled.add(effect);
        }
    }
}
