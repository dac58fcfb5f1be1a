package dev.huck.raft.core.service;

import static dev.huck.raft.api.Arity.arity;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Role;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.core.machine.EngineCommands;
import dev.huck.raft.core.replica.Requests;
import dev.huck.raft.core.reply.ReplyBytes;
import dev.huck.raft.core.session.CommandId;
import dev.huck.raft.core.testing.MemoryDisk;
import dev.huck.raft.core.testing.Shell;
import dev.huck.raft.core.testing.Shell.Guest;
import java.io.DataInput;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Commands that wait for others, time that goes on by itself, and commands that are replaced. */
class WaitingTest {
    private static final byte[] PUSHED = {1};

    private Shell shell;

    /** Hands out what was pushed, and has an alarm. */
    private static final class Queue implements Machine {
        private final ArrayDeque<String> elements = new ArrayDeque<>();
        private final List<String> rung = new ArrayList<>();
        private long alarm = Long.MAX_VALUE;
        private final CommandTable commands = CommandTable.builder()
                .write("push", arity(1), (context, command, reply) -> {
                    elements.add(command.string(0));
                    reply.integer(elements.size());
                    context.signal(PUSHED);
                })
                .blocking(
                        "pop",
                        arity(1),
                        (context, command, reply) -> {
                            if (!elements.isEmpty()) {
                                reply.text(elements.remove());
                            } else if (!context.await(Duration.ofNanos(command.integer(0)), PUSHED)) {
                                reply.nil();
                            }
                        },
                        UnaryOperator.identity())
                .blocking(
                        "stamp",
                        arity(0),
                        (context, command, reply) -> {
                            if (elements.isEmpty()) {
                                context.await(Duration.ZERO, PUSHED);
                            } else {
                                reply.text(context.nanos() + " " + context.ordinal());
                                context.signal(PUSHED);
                            }
                        },
                        UnaryOperator.identity())
                .blocking(
                        "echoing",
                        arity(0),
                        (context, command, reply) -> {
                            context.signal(PUSHED);
                            if (!elements.isEmpty()) {
                                reply.simple("woken");
                            } else {
                                context.await(Duration.ZERO, PUSHED);
                            }
                        },
                        UnaryOperator.identity())
                .prepared("later", arity(0), (caller, command) -> Command.of("pop", 0), UnaryOperator.identity())
                .write("alarm", arity(1), (context, command, reply) -> {
                    alarm = command.integer(0);
                    reply.ok();
                })
                .read("clock", arity(0), (context, command, reply) -> reply.integer(context.clock()))
                .read(
                        "rung",
                        arity(0),
                        (context, command, reply) ->
                                reply.text(context.isPast(alarm) ? "should ring" : rung.toString()))
                .prepared("nothing", arity(0), (caller, command) -> null, UnaryOperator.identity())
                .prepared("itself", arity(0), (caller, command) -> command, UnaryOperator.identity())
                .prepared(
                        "found",
                        arity(1),
                        (caller, command) -> {
                            if (command.is(0, "nothing")) {
                                throw new CommandException("ERR nothing found");
                            }
                            return Command.of("push", "found " + command.string(0));
                        },
                        UnaryOperator.identity())
                .build();

        @Override
        public void command(Applier applier, Command command) {
            if (command.name().equals("put")) {
                applier.caller().attach(command.string(0));
                applier.replace(Command.of("push", "put " + applier.caller().attachment()));
            } else {
                commands.dispatch(applier, command);
            }
        }

        @Override
        public long nextTick() {
            return alarm;
        }

        @Override
        public void tick(WriteContext context) {
            rung.add("rung");
            alarm = Long.MAX_VALUE;
        }

        @Override
        public Snapshot snapshot() {
            String all = String.join(",", elements);
            return out -> out.writeUTF(all);
        }

        @Override
        public void restore(DataInput in) throws IOException {
            String all = in.readUTF();
            if (!all.isEmpty()) {
                elements.addAll(List.of(all.split(",")));
            }
        }
    }

    @BeforeEach
    void start() throws IOException {
        shell = new Shell(new MemoryDisk(), Queue::new);
        shell.boot();
        shell.wall = 1_000;
        shell.stampsByClock = true;
    }

    /** Commits what the node submits, and what that leads to; returns what the client gets. */
    private String received(Guest guest) {
        shell.stage.run();
        while (!shell.loop.submitted.isEmpty()) {
            List<Operation> reads = new ArrayList<>(shell.loop.submitted);
            reads.removeIf(operation -> operation.kind != Operation.Kind.READ);
            shell.loop.submitted.removeAll(reads);
            shell.machines.readReady(reads, shell.machines.appliedIndex(), 0);
            if (!shell.loop.submitted.isEmpty()) {
                shell.commitAll();
            }
            shell.stage.run();
        }
        return guest.received();
    }

    private void pass(long wallNanos) {
        long passed = wallNanos - shell.wall;
        shell.wall = wallNanos;
        shell.stage.pass(passed);
    }

    @Test
    void waitsUntilAnotherCommandMakesItPossible() {
        Guest first = shell.connect().send("pop 0");
        assertEquals("", received(first));
        Guest second = shell.connect().send("pop 0");
        assertEquals("", received(second));
        Guest other = shell.connect().send("push a");
        assertEquals(":1", received(other));
        assertEquals("$a", first.received(), "who has waited longest comes first");
        assertEquals("", second.received());
        assertEquals(":1", received(other.send("push b")));
        assertEquals("$b", second.received());
        assertEquals(":1 $c", received(other.send("push c", "pop 0")));
    }

    @Test
    void oneThatIsCommittedAfterItsTimeoutTakesNothing() {
        Guest patient = commitAfterATimeout();
        assertEquals(":1", received(shell.connect().send("push a")));
        assertEquals("$a", patient.received());
    }

    @Test
    void oneThatFailsWhileItWaitsTakesNothing() {
        Guest guest = shell.connect().send("pop 0");
        shell.stage.run();
        Operation pop = shell.loop.take();
        shell.commit(pop);
        shell.stage.run();
        shell.machines.fail(List.of(pop), Requests.UNKNOWN);
        assertTrue(received(guest).startsWith("-UNKNOWN"));
        pass(200_000_000);
        assertEquals("", received(guest));
        assertEquals(":1 :2", received(guest.send("push a", "push b")));
    }

    @Test
    void nodeCancelsNothingOfATermInWhichItDoesNotLead() {
        shell.loop.leadsSince = Long.MAX_VALUE;
        Guest patient = commitAfterATimeout();
        assertEquals(":1", received(shell.connect().send("push a")));
        assertEquals("", patient.received());
    }

    /** Returns a client that waits after the one that has timed out. */
    private Guest commitAfterATimeout() {
        Guest late = shell.connect().send("pop 0");
        shell.stage.run();
        shell.machines.fail(List.of(shell.loop.take()), Requests.UNKNOWN);
        assertTrue(received(late).startsWith("-UNKNOWN"));
        shell.commit("pop 0");
        Guest patient = shell.connect().send("pop 0");
        assertEquals("", received(patient));
        pass(200_000_000);
        assertEquals("", received(patient));
        return patient;
    }

    @Test
    void whatComesAfterItOnItsConnectionWaitsWithIt() {
        Guest guest = shell.connect().send("pop 0", "push x", "rung");
        assertEquals("", received(guest));
        guest.send("push y");
        assertEquals("", received(guest));
        assertEquals(":1", received(shell.connect().send("push a")));
        assertEquals("$a :1 $[] :2", received(guest));
        assertEquals(":3", received(guest.send("push z")));
    }

    @Test
    void itsPatienceEndsInReplicatedTime() {
        Guest guest = shell.connect().send("pop 5000");
        assertEquals("", received(guest));
        pass(5_999);
        assertEquals("", received(guest));
        pass(6_001);
        assertEquals("$-1", received(guest));
    }

    @Test
    void whoseClientIsGoneTakesNothing() {
        Guest gone = shell.connect().send("pop 0");
        received(gone);
        gone.session.closed();
        Guest other = shell.connect();
        assertEquals("", received(other));
        received(other.send("push a"));
        assertEquals("$a", received(other.send("pop 0")));
    }

    /** The machine stage is busy with other things, and others' commands do not need it to get into the log. */
    @Test
    void whatIsPushedAfterItsClientHasLeftIsNotLost() {
        Guest gone = shell.connect().send("pop 0");
        received(gone);
        gone.session.closed();
        Guest other = shell.connect().send("push a");
        assertEquals(":1", received(other));
        assertEquals("$a", received(other.send("pop 0")));
    }

    /** It may be gone, and nobody can tell. */
    @Test
    void clientThatSendsNoMoreIsNotWaitedFor() {
        Guest before = shell.connect().send("pop 0");
        received(before);
        before.session.inputEnded();
        received(before);
        assertTrue(before.connection.closed);

        Guest after = shell.connect().send("pop 0");
        after.session.inputEnded();
        received(after);
        assertTrue(after.connection.closed);
    }

    @Test
    void clientThatSendsNoMoreGetsWhatIsThere() {
        received(shell.connect().send("push a"));
        Guest guest = shell.connect().send("pop 0");
        guest.session.inputEnded();
        assertEquals("$a", received(guest));
        assertFalse(guest.connection.closed);
    }

    @Test
    void anotherLeaderGetsItAgain() {
        Guest guest = shell.connect().send("pop 0", "push later");
        received(guest);
        shell.beginTerm();
        assertEquals("", received(guest));
        assertTrue(guest.session.isBlocked());
        assertEquals(":1", received(shell.connect().send("push a")));
        assertEquals("$a :1", received(guest));
    }

    @Test
    void clientThatHasToFindTheLeaderItselfIsToldThatNothingWasDone() throws IOException {
        shell = new Shell(Options.builder().forward(false).build(), Queue::new);
        shell.boot();
        Guest guest = shell.connect().send("pop 0");
        received(guest);
        shell.term++;
        Guest other = shell.connect();
        received(other.send("push a"));
        assertTrue(guest.received().startsWith("-CLUSTERDOWN leadership has changed"), "not released");
        assertEquals("$a", received(other.send("pop 0")));
    }

    @Test
    void isInSnapshots() throws IOException {
        received(shell.connect().send("pop 0"));
        shell.machines.capture();
        shell.stage.run();
        shell.files.run();
        Shell restored = new Shell(shell.disk, Queue::new);
        restored.boot();
        shell = restored;
        shell.wall = 1_500;
        shell.stampsByClock = true;
        Guest other = shell.connect();
        assertEquals(":1", received(other.send("push a")));
        other.send("pop 1");
        assertEquals("", received(other));
        pass(2_000);
        assertEquals("$-1", received(other), "the one that waited has it");
    }

    @Test
    void theMachineIsCalledWhenSomethingIsDue() {
        Guest guest = shell.connect();
        assertEquals("+OK", received(guest.send("alarm 9000")));
        pass(8_999);
        assertEquals(List.of(), shell.loop.submitted, "nothing is written while nothing is due");
        pass(9_000);
        assertEquals("$[rung]", received(guest.send("rung")));
        pass(20_000);
        assertEquals(List.of(), shell.loop.submitted);
    }

    @Test
    void readsShowTimeThatGoesOnOnEveryNode() {
        Guest guest = shell.connect().send("push a");
        assertEquals(":1", received(guest));
        for (Role role : List.of(Role.LEADER, Role.FOLLOWER)) {
            shell.loop.role = role;
            pass(shell.wall + 1_000);
            assertEquals(":" + shell.wall, received(guest.send("clock")), role.toString());
        }
    }

    /** The next leader's clock may be behind, and then the time would not have come after all. */
    @Test
    void readThatReliesOnTheClockWaitsForTheLog() {
        Guest guest = shell.connect();
        received(guest.send("alarm 9000"));
        shell.wall = 9_000;
        guest.read(Consistency.LOW, "rung");
        assertEquals("$[]", guest.received(), "that sees the time of the last write");
        guest.send("rung");
        shell.stage.run();
        shell.machines.readReady(List.of(shell.loop.take()), shell.machines.appliedIndex(), 0);
        assertEquals("", guest.received());
        assertEquals("$[rung]", received(guest));
    }

    /** The leader's own tick may still be on its way. */
    @Test
    void followerHasTheTimeWrittenBeforeItAnswersAReadThatReliesOnIt() {
        Guest guest = shell.connect();
        received(guest.send("alarm 9000"));
        shell.loop.forwards = true;
        shell.wall = 9_000;
        guest.send("rung");
        shell.stage.run();
        shell.machines.readReady(List.of(shell.loop.take()), shell.machines.appliedIndex(), 0);
        assertEquals("", guest.received());
        assertEquals(EngineCommands.TICK, shell.loop.take().command);
    }

    @Test
    void eachRunHasATimeOfItsOwn() {
        Guest one = shell.connect().send("stamp");
        Guest two = shell.connect().send("stamp");
        assertEquals("", received(one) + received(two));
        String woken = received(shell.connect().send("push a"));
        assertEquals(":1", woken);
        List<String> stamps =
                List.of(one.received(), two.received(), received(shell.connect().send("push b")));
        assertEquals(3, Set.copyOf(stamps).size(), stamps.toString());
    }

    @Test
    void whatItSignalledBeforeItWaitedIsForgotten() {
        Guest guest = shell.connect().send("echoing");
        assertEquals("", received(guest));
        assertEquals(":1", received(shell.connect().send("push a")));
        assertEquals("+woken", guest.received());
    }

    @Test
    void rebuildingTheMachineEndsNothing() {
        received(shell.connect().send("push a", "pop 0"));
        shell.term++;
        Guest guest = shell.connect().send("pop 0");
        assertEquals("", received(guest));
        shell.machines.standsAlone(1, 0, false);
        shell.stage.pass(1_000_000_000L);
        shell.replayAfter(0);
        assertEquals("", received(guest));
        received(shell.connect().send("push b"));
        assertEquals("$b", guest.received());
    }

    @Test
    void nodeThatHearsNothingMoreAnswersAllTheSame() {
        Guest guest = shell.connect().send("pop 0");
        assertEquals("", received(guest));
        shell.loop.forwards = true; // It does not lead any more, and is told nothing.
        for (int i = 0; i < 8; i++) {
            shell.stage.pass(1_000_000_000L);
        }
        assertTrue(guest.received().startsWith("-UNKNOWN"));
    }

    @Test
    void whatALostLeaderHasTakenForAClientAtOnceIsAnsweredFromTheLog() {
        Guest guest = forwarding();
        Operation pop = shell.loop.take();
        shell.commit("push a");
        lose(pop);
        shell.commitForwarded(pop);
        assertEquals("$a", guest.received());
    }

    @Test
    void followerSeesInTheLogThatItsCommandWaitsAndIsServed() {
        Guest guest = forwarding();
        Operation pop = shell.loop.take();
        shell.commitForwarded(pop);
        assertEquals("", guest.received());
        assertTrue(guest.session.isBlocked());
        shell.commit("push a");
        assertEquals("$a", guest.received());
        assertFalse(guest.session.isBlocked());

        ReplyBytes popped = new ReplyBytes();
        popped.text("a");
        shell.machines.relayed(pop, 3, popped.take().get(0));
        assertEquals("", guest.received(), "the leader's answer comes too late");
    }

    /** A client of this node, which does not lead, wants an element. */
    private Guest forwarding() {
        shell.loop.forwards = true;
        shell.configure(3);
        Guest guest = shell.connect().send("pop 0");
        shell.stage.run();
        return guest;
    }

    /** The leader will not answer. */
    private void lose(Operation forwarded) {
        forwarded.willReturn();
        shell.machines.unanswered(List.of(forwarded), shell.term);
    }

    /** The read comes first on its connection, so nothing else can be answered before it. */
    @Test
    void readThatIsGivenBackIsNotHeldBackByACommandAfterIt() {
        shell.loop.forwards = true;
        Guest guest = shell.connect();
        guest.read(Consistency.MEDIUM, "rung");
        guest.send("pop 0");
        shell.stage.run();
        Operation read = shell.loop.take();
        ReplyBytes popped = new ReplyBytes();
        popped.simple("a");
        shell.machines.relayed(shell.loop.take(), 0, popped.take().get(0));
        read.willReturn();
        shell.machines.giveBack(List.of(read));
        shell.stage.run();
        shell.machines.readReady(List.of(shell.loop.take()), 0, 0);
        String replies = guest.received();
        assertTrue(replies.startsWith("-CLUSTERDOWN the state may already include a later write"), replies);
        assertTrue(replies.endsWith(" +a"), replies);
    }

    /** The leader may have ended the command before this node's machine stage hears that the client has left. */
    @Test
    void whatFollowsAForwardedCommandThatWaitsIsDroppedWithIt() {
        shell.loop.forwards = true;
        Guest guest = shell.connect().send("pop 0", "push x");
        shell.stage.run();
        Operation pop = shell.loop.take();
        shell.machines.relayed(pop, 0, new byte[0]);
        shell.stage.run();
        shell.machines.fail(List.of(pop), "UNKNOWN");
        guest.session.inputEnded();
        assertEquals("", guest.received());
        assertTrue(guest.connection.closed);
        assertEquals(List.of(), shell.loop.submitted);
    }

    @Test
    void anotherClientEndsItAsIfItsPatienceHadEnded() {
        Guest guest = shell.connect().send("pop 0", "rung");
        received(guest);
        assertTrue(guest.session.isBlocked());
        assertEquals(":1", received(unblock(guest, false)));
        assertEquals("$-1 $[]", received(guest));
        assertFalse(guest.session.isBlocked());
        assertEquals(":1 $a", received(shell.connect().send("push a", "pop 0")));
    }

    @Test
    void anotherClientEndsItWithAnError() {
        Guest guest = shell.connect().send("pop 0");
        received(guest);
        assertEquals(":1", received(unblock(guest, true)));
        assertEquals("-UNBLOCKED client unblocked via CLIENT UNBLOCK", received(guest));
        assertEquals(":0", received(unblock(guest, true)));
        assertEquals(":1 $a", received(shell.connect().send("push a", "pop 0")));
    }

    @Test
    void whatIsServedBeforeTheLogSaysThatItWaitsNoLongerIsNotLost() {
        Guest guest = shell.connect().send("pop 0");
        received(guest);
        Guest pusher = shell.connect().send("push a");
        Guest other = unblock(guest, true);
        assertEquals(":1", received(pusher));
        assertEquals("$a", received(guest));
        assertEquals(":0", received(other));
    }

    private Guest unblock(Guest waiting, boolean withError) {
        Guest other = shell.connect();
        other.session.unblock(waiting.session, withError);
        other.session.flush();
        return other;
    }

    /** A client of this node waits at the leader, which is another one. */
    private Guest waitsAtLeader() {
        Guest guest = forwarding();
        Operation pop = shell.loop.take();
        CommandId place = new CommandId(shell.commit("pop 0").index(), 0);
        shell.machines.relayed(pop, place.packed(), new byte[0]);
        assertEquals("", guest.received());
        assertTrue(guest.session.isBlocked());
        return guest;
    }

    @Test
    void anotherClientEndsWhatWaitsAtTheLeader() {
        Guest guest = waitsAtLeader();
        Guest other = unblock(guest, true);
        shell.stage.run();
        Operation unblock = shell.loop.take();
        assertEquals(new CommandId(2, 0), EngineCommands.subject(Objects.requireNonNull(unblock.command)));
        shell.commitForwarded(unblock);
        assertEquals(":1", other.received());
        assertEquals("", guest.received(), "the leader answers");
    }

    @Test
    void whatWaitedAtALostLeaderIsSentToTheNext() {
        Guest guest = waitsAtLeader();
        Operation pop = Objects.requireNonNull(guest.session.replies().waitingAtLeader);
        long lost = shell.term;
        shell.beginTerm();
        shell.commit("push a");
        assertEquals("", guest.received());
        assertEquals(List.of(), shell.loop.submitted, "not while the link has it");
        pop.willReturn();
        shell.machines.unanswered(List.of(pop), lost);
        shell.stage.run();
        shell.commitForwarded(shell.loop.take());
        assertEquals("$a", guest.received());
    }

    @Test
    void whatAFormerLeaderReleasesIsSentToTheNext() {
        Guest guest = waitsAtLeader();
        Operation pop = Objects.requireNonNull(guest.session.replies().waitingAtLeader);
        ReplyBytes released = new ReplyBytes();
        released.error(WaitingWrites.RELEASED);
        shell.machines.relayed(pop, 3, released.take().get(0));
        shell.beginTerm();
        shell.commit("push a");
        assertEquals("", guest.received());
        shell.commitForwarded(shell.loop.take());
        assertEquals("$a", guest.received());
        assertEquals(List.of(), shell.loop.submitted);
    }

    @Test
    void whatWasServedByALostLeaderIsAnsweredFromTheLog() {
        Guest guest = waitsAtLeader();
        lose(Objects.requireNonNull(guest.session.replies().waitingAtLeader));
        shell.commit("push a");
        assertEquals("$a", guest.received());
        shell.beginTerm();
        assertEquals("", guest.received());
        assertEquals(List.of(), shell.loop.submitted, "it is not sent again");
    }

    @Test
    void whoLeavesWhileACommandIsPreparedLeavesNothingBehind() {
        Guest guest = shell.connect().send("later", "push second");
        guest.session.closed();
        received(guest);
        Guest other = shell.connect();
        assertEquals(":1", received(other.send("push a")));
        assertEquals("$a", received(other.send("pop 0")));
    }

    @Test
    void commandsAreReplacedBeforeTheyAreReplicated() {
        Guest guest = shell.connect();
        assertEquals(":1 :2 :3", received(guest.send("put a", "found b", "push c")));
        assertEquals("$put a $found b $c", received(guest.send("pop 0", "pop 0", "pop 0")));
        assertEquals("-ERR nothing found", received(guest.send("found nothing")));
    }

    @Test
    void preparationThatGivesNothingOrItselfIsAnError() {
        Guest guest = shell.connect();
        assertEquals(
                "-ERR the command could not be prepared (see the log of the node); nothing was done",
                received(guest.send("nothing")));
        assertEquals("-ERR the command is prepared again and again; nothing was done", received(guest.send("itself")));
        assertEquals(":1", received(guest.send("push a")));
    }
}
