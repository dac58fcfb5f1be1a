package dev.huck.runtime.group.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.internal.MissingArgumentException;
import dev.huck.runtime.entry.SessionTag;
import dev.huck.runtime.group.directory.ReplicaRecord.State;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DirectoryUpdaterTest {
    private static final List<String> NODES = List.of("1", "2", "3", "4");

    private final TestDirectory directory = new TestDirectory();

    /** Replies are part of the digest, so they must stay the same for a command that no node would write. */
    @Test
    void malformedCommandFailsOnlyAtThePartThatIsNeeded() {
        directory.apply(DirectoryCommands.create("a", "kind", 1, false, 9, NODES));
        long id = directory.group("a").id();
        long replica = directory.group("a").replicas().get(0).number();
        assertTrue(refusal(raw("create", "a")).startsWith("EXISTS "));
        assertThrows(MissingArgumentException.class, () -> directory.apply(raw("create", "b")));
        assertTrue(refusal(raw("claim", "b", id)).startsWith("NOTFOUND "));
        assertThrows(MissingArgumentException.class, () -> directory.apply(raw("claim", "a", id, replica)));
        assertTrue(refusal(raw("newer", "a", id, replica)).contains("unknown to this version"));
        GroupRecord before = directory.group("a");
        directory.apply(raw("newer", "a", id, replica + 1));
        directory.apply(raw("removed", "a", id, replica));
        directory.apply(raw("forced", "a", id, replica, 5));
        assertEquals(before, directory.group("a"));
    }

    private static Command raw(Object... words) {
        return Command.of(
                SessionTag.ENGINE,
                Stream.concat(Stream.of("directory"), Stream.of(words)).toArray());
    }

    private String refusal(Command command) {
        return assertThrows(CommandException.class, () -> directory.apply(command))
                .getMessage();
    }

    @Test
    void onlyTheFirstClaimFoundsAGroup() {
        directory.apply(DirectoryCommands.create("a", "kind", 2, false, 9, NODES));
        GroupRecord group = directory.group("a");
        directory.apply(DirectoryCommands.claim(group, group.replicas().get(1), 20, 200));
        assertEquals(0, directory.group("a").clusterId());
        directory.apply(DirectoryCommands.claim(group, group.replicas().get(0), 10, 100));
        directory.apply(DirectoryCommands.claim(group, group.replicas().get(0), 11, 101));
        assertEquals(100, directory.group("a").clusterId());
        assertEquals(10, directory.group("a").replicas().get(0).storeId());
        assertFalse(directory.group("a").isReady());
    }

    @Test
    void commandsForADroppedGroupLeaveItsSuccessorAlone() {
        directory.create("a", 3, false, NODES);
        GroupRecord dropped = directory.group("a");
        assertTrue(refusal(DirectoryCommands.create("a", "kind", 1, false, 9, NODES))
                .startsWith("EXISTS "));
        directory.apply(DirectoryCommands.drop(dropped));
        directory.create("a", 3, false, NODES);
        assertTrue(refusal(DirectoryCommands.drop(dropped)).startsWith("NOTFOUND "));
        assertTrue(directory.group("a").id() > dropped.replicas().get(2).number());
    }

    @Test
    void decisionsThatWereBasedOnAnOlderStateChangeNothing() {
        directory.create("a", 2, false, NODES);
        GroupRecord old = directory.group("a");
        directory.apply(DirectoryCommands.place(old, 9, List.of("2", "3")));
        directory.apply(DirectoryCommands.leader(old, "2", 5));
        GroupDirectory before = directory.get();
        directory.apply(DirectoryCommands.move(old, List.of("1", "4")));
        directory.apply(DirectoryCommands.retire(old, old.replicaOn("2")));
        directory.apply(DirectoryCommands.removed(old, old.replicaOn("2")));
        directory.apply(DirectoryCommands.leader(old, "1", 4));
        directory.apply(DirectoryCommands.prefer(old, "1"));
        directory.apply(DirectoryCommands.abandon(old));
        assertEquals(before, directory.get());
    }

    @Test
    void lostReplicaReturnsOnlyWithItsOwnFolder() {
        directory.create("a", 3, false, NODES);
        ReplicaRecord replica = directory.replica("a", "2");
        directory.apply(DirectoryCommands.lost(directory.group("a"), replica));
        directory.apply(DirectoryCommands.claim(directory.group("a"), replica, 999, 0));
        assertEquals(State.LOST, directory.replica("a", "2").state());
        directory.claim("a", "2");
        assertEquals(State.CLAIMED, directory.replica("a", "2").state());
    }

    @Test
    void fullNodeGetsNoFurtherReplica() {
        directory.create("a", 1, true, List.of("1"));
        directory.create("b", 1, true, List.of("2"));
        String error = "ERR node 1 has 1 replicas, which is the limit of this engine: drop a group, or add nodes";
        assertEquals(error, refusal(DirectoryCommands.create("c", "kind", 1, true, 1, List.of("1"))));
        assertEquals(error, refusal(DirectoryCommands.place(directory.group("b"), 1, List.of("1", "2"))));
    }

    @Test
    void unusedDirectoryAddsNothingToASnapshot() throws IOException {
        assertEquals(0, encode(GroupDirectory.EMPTY).length);
    }

    @Test
    void delayedAndRepeatedCommandsKeepTheInvariants() throws IOException {
        for (int seed = 0; seed < 10; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            TestDirectory changed = new TestDirectory();
            changed.create("g0", 3, false, NODES);
            List<Command> sent = new ArrayList<>();
            for (int step = 0; step < 200; step++) {
                sent.add(randomCommand(changed.get(), random));
                GroupDirectory before = changed.get();
                try {
                    changed.apply(sent.get(random.nextInt(3) == 0 ? random.nextInt(sent.size()) : step));
                } catch (CommandException refused) {
                    assertTrue(refused.getMessage().matches("(EXISTS|NOTFOUND|BUSY) .*"), refused::getMessage);
                }
                changed.get().groups().values().forEach(group -> checkStep(before, group));
            }
            DataInputStream in = new DataInputStream(new ByteArrayInputStream(encode(changed.get())));
            assertEquals(GroupDirectoryCodec.FORMAT, in.readByte());
            assertEquals(changed.get(), GroupDirectoryCodec.read(GroupDirectoryCodec.FORMAT, in));
            assertEquals(-1, in.read());
        }
    }

    private static void checkStep(GroupDirectory before, GroupRecord group) {
        GroupRecord earlier = before.group(group.name(), group.id());
        assertEquals(
                group.replicas().size(),
                group.replicas().stream().map(ReplicaRecord::node).distinct().count());
        group.nodes().forEach(node -> assertNotNull(group.replicaOn(node)));
        assertTrue(group.nodes().contains(group.leader().preferred()));
        if (earlier == null) {
            assertEquals(before.nextId(), group.id());
            return;
        }
        assertTrue(earlier.clusterId() == 0 || earlier.clusterId() == group.clusterId());
        assertTrue(group.isReady() || !earlier.isReady());
        for (ReplicaRecord replica : group.replicas()) {
            ReplicaRecord old = earlier.replica(replica.number());
            assertTrue(old != null || replica.number() >= before.nextId());
            assertTrue(old == null || old.state() == State.NEW || old.storeId() == replica.storeId());
            assertTrue(old == null || old.state() != State.LEAVING || replica.state() == State.LEAVING);
        }
        for (ReplicaRecord old : earlier.replicas()) {
            assertTrue(group.replica(old.number()) != null || old.state() == State.LEAVING);
        }
    }

    private static Command randomCommand(GroupDirectory current, SplittableRandom random) {
        String name = "g" + random.nextInt(2);
        GroupRecord group = current.group(name);
        if (group == null) {
            return DirectoryCommands.create(name, "kind", 1 + random.nextInt(3), false, 9, NODES);
        }
        ReplicaRecord replica =
                group.replicas().get(random.nextInt(group.replicas().size()));
        int first = random.nextInt(3);
        return switch (random.nextInt(12)) {
            case 0, 1 -> DirectoryCommands.claim(group, replica, random.nextLong(1, 3), random.nextLong(1, 99));
            case 2, 3 -> DirectoryCommands.joined(group, replica);
            case 4 -> DirectoryCommands.lost(group, replica);
            case 5 -> DirectoryCommands.retire(group, replica);
            case 6 -> DirectoryCommands.removed(group, replica);
            case 7 -> DirectoryCommands.move(group, NODES.subList(first, first + 2));
            case 8 -> DirectoryCommands.prefer(group, replica.node());
            case 9 -> DirectoryCommands.leader(group, replica.node(), random.nextInt(99));
            case 10 -> DirectoryCommands.drain(replica.node(), random.nextBoolean());
            default -> random.nextInt(4) == 0 ? DirectoryCommands.drop(group) : DirectoryCommands.abandon(group);
        };
    }

    private static byte[] encode(GroupDirectory directory) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        GroupDirectoryCodec.write(directory, new DataOutputStream(bytes));
        return bytes.toByteArray();
    }
}
