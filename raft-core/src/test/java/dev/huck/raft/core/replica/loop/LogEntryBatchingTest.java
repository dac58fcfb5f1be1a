package dev.huck.raft.core.replica.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Role;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.core.consensus.Raft;
import dev.huck.raft.core.consensus.RaftEffect;
import dev.huck.raft.core.consensus.RaftEvent;
import dev.huck.raft.core.engine.ClientRequest;
import dev.huck.raft.core.engine.ReplicationErrors;
import dev.huck.raft.core.model.cluster.Member.VotingStatus;
import dev.huck.raft.core.model.entry.LogEntryCodec;
import dev.huck.raft.core.model.entry.SessionTag;
import dev.huck.raft.core.model.entry.SyncedEntries;
import dev.huck.raft.core.model.message.RaftMessage;
import dev.huck.raft.core.platform.env.BatchExecutor;
import dev.huck.raft.core.platform.jvm.ProcessResources;
import dev.huck.raft.core.server.connection.LocalClient;
import dev.huck.raft.core.testing.CommandProcessingFixture;
import dev.huck.raft.core.testing.CommandProcessingFixture.TestClient;
import dev.huck.raft.core.testing.FakeWriteRequest;
import dev.huck.raft.core.testing.ScriptedRaftDriver;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which writes share a log entry, and which entries are compressed. */
final class LogEntryBatchingTest {
    private final CommandProcessingFixture shell = new CommandProcessingFixture();
    private final ScriptedRaftDriver driver = new ScriptedRaftDriver();
    private final Raft raft = driver.leader(VotingStatus.VOTER, VotingStatus.VOTER);
    private final ClientRequestProcessor requests = new ClientRequestProcessor(
            ProcessResources.of(
                    shell.environment, Options.builder().compression(true).build(), null),
            raft,
            shell.machines,
            () -> fail("nobody is refused"),
            new BatchExecutor(shell.manualThread, Runnable::run),
            message -> {});

    LogEntryBatchingTest() throws IOException {
        driver.run(raft, 200);
        shell.manualThread.advanceTime(raft.now());
    }

    private static ClientRequest write(Command command) {
        return new FakeWriteRequest(1, ClientRequest.NO_RANK, command);
    }

    private static ClientRequest write(int bytes) {
        return write(Command.of("set", (Object) new byte[bytes]));
    }

    private void submit(ClientRequest... writes) {
        requests.add(List.of(writes), shell.manualThread.now());
        requests.submitQueued();
    }

    /** Finishes all encoding, and returns the payloads of the entries that were proposed since the last call. */
    private List<byte[]> proposed() {
        shell.files.run();
        shell.manualThread.run();
        return raft.effects().stream()
                .filter(RaftEffect.Persist.class::isInstance)
                .flatMap(effect -> ((RaftEffect.Persist) effect).entries().stream())
                .map(LogEntry::payload)
                .toList();
    }

    private List<Integer> commandsPerEntry() {
        return proposed().stream()
                .map(payload -> LogEntryCodec.commands(payload).size())
                .toList();
    }

    @Test
    void entryEndsAfterAMegabyteAndDoesNotWaitForTheEntryInFlight() {
        submit(write(1));
        assertEquals(List.of(1), commandsPerEntry());
        submit(write(600_000));
        assertEquals(List.of(), commandsPerEntry());
        submit(write(600_000), write(1));
        assertEquals(List.of(2), commandsPerEntry());
    }

    @ParameterizedTest
    @CsvSource({"16000, false", "17000, true"})
    void entryIsCompressedFromSixteenKibibytes(int bytes, boolean isCompressed) {
        submit(write(bytes));
        assertEquals(isCompressed, proposed().get(0).length < bytes);
    }

    @Test
    @Tag("ci")
    void entryOfMoreThanSixtyFourMebibytesIsNotCompressed() {
        submit(write(64 << 20));
        assertTrue(proposed().get(0).length > 64 << 20);
    }

    @Test
    void entryThatMustBeSyncedStaysUncompressedSoThatFollowersRecogniseIt() {
        submit(write(Command.of(SessionTag.ENGINE, SyncedEntries.USERS, new byte[17_000])));
        assertTrue(SyncedEntries.include(proposed().get(0)));
    }

    @Test
    void writeHasAnUnknownOutcomeIfAnotherLeadersEntryIsCommittedAtItsIndex() {
        TestClient client = shell.connect().send("inc");
        submit(shell.loop.take());
        requests.apply(List.of(new LogEntry(raft.last().index(), raft.term() + 1, LogEntryCodec.noop(0))));
        assertEquals("-" + ReplicationErrors.UNKNOWN, client.received());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void entryIsEncodedAgainWithoutAWriteWhoseTermHasEndedMeanwhile(int laterWrites) {
        long term = raft.term();
        LocalClient.fenced(shell.context, shell.machines, term).send("inc");
        shell.manualThread.run();
        submit(write(17_000), shell.loop.take());
        driver.step(raft, new RaftEvent.MessageReceived(new RaftMessage.VoteReply(2, 1, term + 1, false)));
        while (raft.role() != Role.LEADER) {
            driver.run(raft, 50);
        }
        driver.run(raft, 200);
        submit(Collections.nCopies(laterWrites, write(1)).toArray(ClientRequest[]::new));
        assertEquals(List.of(1 + laterWrites), commandsPerEntry());
    }
}
