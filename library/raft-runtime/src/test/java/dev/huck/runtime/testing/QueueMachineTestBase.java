package dev.huck.runtime.testing;

import static dev.huck.raft.api.Arity.arity;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.api.redis.RedisCaller;
import dev.huck.runtime.entry.CommandPosition;
import dev.huck.runtime.queue.QueuedClientCommand;
import dev.huck.runtime.queue.QueuedRead;
import dev.huck.runtime.testing.CommandProcessingFixture.TestClient;
import java.io.DataInput;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;

/** The base class for tests that need a state machine with blocking commands, a timer and replaced commands. */
public abstract class QueueMachineTestBase {
    private static final byte[] PUSHED = {1};

    public CommandProcessingFixture shell;

    /** A state machine with a queue of elements and one alarm timer. */
    public static final class QueueMachine implements Machine {
        private final ArrayDeque<String> elements = new ArrayDeque<>();
        private final List<String> rung = new ArrayList<>();
        private long alarm = Long.MAX_VALUE;
        private final CommandTable commands = CommandTable.builder()
                .write("push", arity(1), (context, command, reply) -> {
                    elements.add(command.string(0));
                    reply.integer(elements.size());
                    context.signal(PUSHED);
                })
                .write("unpop", arity(1), (context, command, reply) -> {
                    elements.addFirst(command.string(0));
                    reply.ok();
                    context.signal(PUSHED);
                })
                .read("all", arity(0), (context, command, reply) -> reply.text(elements.toString()))
                .blocking(
                        "pop",
                        arity(1),
                        (context, command, reply) -> {
                            if (!elements.isEmpty()) {
                                String taken = elements.remove();
                                reply.text(taken);
                                context.ifUndelivered(() -> List.of(Command.of("unpop", taken)));
                                if (taken.equals("registered")) {
                                    context.ifDelivered(Command.of("push", "receipt"));
                                }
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
                .read("now", arity(0), (context, command, reply) -> reply.integer(context.nanos()))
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
                RedisCaller.of(applier.caller()).attach(command.string(0));
                applier.replace(Command.of(
                        "push", "put " + RedisCaller.of(applier.caller()).attachment()));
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
        shell = new CommandProcessingFixture(new MemoryDisk(), QueueMachine::new);
        shell.boot();
        shell.wall = 1_000;
        shell.stampsByClock = true;
    }

    /** Commits everything that the node submits, until the node is idle, and returns the client's replies. */
    public String received(TestClient guest) {
        shell.manualThread.run();
        while (!shell.loop.submitted.isEmpty()) {
            List<QueuedClientCommand> reads = new ArrayList<>(shell.loop.submitted);
            reads.removeIf(operation -> !(operation instanceof QueuedRead));
            shell.loop.submitted.removeAll(reads);
            shell.machines.readReady(reads, shell.machines.appliedIndex(), 0);
            if (!shell.loop.submitted.isEmpty()) {
                shell.commitAll();
            }
            shell.manualThread.run();
        }
        return guest.received();
    }

    public void pass(long wallNanos) {
        long passed = wallNanos - shell.wall;
        shell.wall = wallNanos;
        shell.manualThread.advanceTime(passed);
    }

    /** Makes the node a forwarding follower, and returns a client that has sent a blocking pop. */
    public TestClient forwardedPop() {
        shell.loop.forwards = true;
        shell.configure(3);
        TestClient guest = shell.connect().send("pop 0");
        shell.manualThread.run();
        return guest;
    }

    /** Simulates the loss of the leader before it has answered the operation. */
    public void loseLeader(QueuedClientCommand forwarded) {
        forwarded.willReturn();
        shell.machines.resolveFromLog(List.of(forwarded), shell.term);
    }

    public TestClient unblock(TestClient waiting, boolean withError) {
        TestClient other = shell.connect();
        other.session.unblock(waiting.session, withError);
        other.session.flush();
        return other;
    }

    /** Returns a follower's client whose pop is blocked at the leader. */
    public TestClient blockedAtLeader() {
        TestClient guest = forwardedPop();
        QueuedClientCommand pop = shell.loop.take();
        CommandPosition place = new CommandPosition(shell.commit("pop 0").index(), 0);
        shell.machines.relayReply(pop, place.packed(), new byte[0]);
        assertEquals("", guest.received());
        assertTrue(guest.session.isBlocked());
        return guest;
    }
}
