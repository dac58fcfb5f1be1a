package dev.huck.runtime.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.SchemaAware;
import dev.huck.raft.api.Snapshot;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Member;
import java.io.DataInput;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class AddedStateTest {
    /** Version 2 adds {@code added}. A negative {@code kept} can't be saved. */
    private static final class Counters implements Machine, SchemaAware {
        long kept;
        long added;

        @Override
        public void command(Applier applier, Command command) {
            throw CommandException.unknown(command);
        }

        @Override
        public Snapshot snapshot() {
            return Snapshot.blocking(out -> {
                if (kept < 0) {
                    throw new IOException("it is negative");
                }
                out.writeLong(kept);
            });
        }

        @Override
        public void restore(DataInput in) throws IOException {
            kept = in.readLong();
        }

        @Override
        public void setVersionInUse(int version, String recordedSchema) {}

        @Override
        public boolean addsState(int version) {
            return version >= 2;
        }
    }

    private final Counters counters = new Counters();

    private static Configuration configuration(int protocol, int version) {
        Member member =
                new Member(1, "n1", "n1:1", Member.VotingStatus.VOTER, new Member.SupportedVersions(1, protocol, 1, 2));
        return new Configuration(1, List.of(member), Configuration.Settings.DEFAULT, version);
    }

    private Machine after(Configuration before, Configuration next) {
        return AddedState.reset(counters, before, next, new SchemaTable(), Counters::new);
    }

    @Test
    void theEntryThatRaisesTheVersionResetsWhatTheVersionAdds() {
        counters.kept = 5;
        counters.added = 7;
        Counters copy = (Counters) after(configuration(6, 1), configuration(6, 2));
        assertEquals(List.of(5L, 0L), List.of(copy.kept, copy.added));
    }

    @Test
    void anEntryOfAReleasedProtocolReplaysAsItDid() {
        assertSame(counters, after(configuration(5, 1), configuration(5, 2)));
    }

    @Test
    void otherConfigurationsResetNothing() {
        assertSame(counters, after(Configuration.EMPTY, configuration(6, 2)));
        assertSame(counters, after(configuration(6, 2), configuration(6, 2)));
    }

    @Test
    void aStateThatCannotBeSavedIsKept() {
        counters.kept = -1;
        assertSame(counters, after(configuration(6, 1), configuration(6, 2)));
    }
}
