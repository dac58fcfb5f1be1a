package dev.huck.example.clone;

import dev.huck.harness.RecordedReply;
import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.KeyListener;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.WriteHandler;
import dev.huck.raft.api.redis.RedisWriteContext;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * Variants of the clone with a planted bug in their writes. Each instance has a number, from which it derives its own
 * clock skew or random seed.
 */
final class ClonePlantedBugs {
    private static final long CLOCK_SKEW_NANOS = 30_000_000;

    private ClonePlantedBugs() {}

    static Supplier<Machine> expiresByItsOwnClock() {
        return planted((node, commands) -> handler -> (context, command, reply) -> handler.run(
                with(
                        RedisWriteContext.class,
                        (RedisWriteContext) context,
                        "isPast",
                        (real, arguments) -> real.isPast((long) arguments[0] - node % 5 * CLOCK_SKEW_NANOS)),
                command,
                reply));
    }

    /** Plants a bug: keys expire by the time in the log, but hash fields by each node's clock. */
    static Supplier<Machine> expiresFieldsByItsOwnClock() {
        return planted((node, commands) -> handler -> (context, command, reply) -> handler.run(
                with(
                        RedisWriteContext.class,
                        (RedisWriteContext) context,
                        "isPast",
                        (real, arguments) -> real.isPast(
                                (long) arguments[0] - (isCalledBy(".HashValue") ? node % 5 * CLOCK_SKEW_NANOS : 0))),
                command,
                reply));
    }

    static Supplier<Machine> showsScriptsItsOwnClock() {
        return planted((node, commands) -> handler -> (context, command, reply) -> handler.run(
                with(
                        RedisWriteContext.class,
                        (RedisWriteContext) context,
                        "nanos",
                        (real, none) ->
                                real.nanos() + (isCalledBy(".TransactionBuiltins") ? node * CLOCK_SKEW_NANOS : 0)),
                command,
                reply));
    }

    private static boolean isCalledBy(String classNameSuffix) {
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getClassName().endsWith(classNameSuffix)));
    }

    static Supplier<Machine> evictsWithLocalRandomness() {
        return planted((node, commands) -> {
            SplittableRandom own = new SplittableRandom(node);
            return handler -> (context, command, reply) -> handler.run(
                    with(RedisWriteContext.class, (RedisWriteContext) context, "random", (real, none) -> own),
                    command,
                    reply);
        });
    }

    /** Plants a bug: a blocked pop removes its element but replies as if it had timed out. */
    static Supplier<Machine> losesElementAfterBlocking() {
        return planted((node, commands) -> handler -> (context, command, reply) -> {
            handler.run(context, command, context.hasWaited() ? new RecordedReply() : reply);
            if (context.hasWaited()) {
                reply.nil();
            }
        });
    }

    /**
     * Plants a bug: the state machine tracks blocked clients itself, so it misses a disconnect and pops the next
     * element for the disconnected client.
     */
    static Supplier<Machine> popsForDisconnectedClients() {
        return planted((node, commands) -> handler -> (context, command, reply) -> {
            handler.run(context, command, reply);
            if (command.name().equals("blpop")) {
                Command note = Command.of(context.hasWaited() ? "SREM" : "SADD", "waiting", command.bytes(0));
                commands.run(context, note, new RecordedReply());
            } else if (command.name().equals("rpush")) {
                RecordedReply noted = new RecordedReply();
                commands.run(context, Command.of("SREM", "waiting", command.bytes(0)), noted);
                if (noted.result().asLong() == 1) {
                    commands.run(context, Command.of("LPOP", command.bytes(0)), new RecordedReply());
                }
            }
        });
    }

    static Supplier<Machine> neverPushesBack() {
        return planted((node, commands) -> handler -> (context, command, reply) -> handler.run(
                with(RedisWriteContext.class, (RedisWriteContext) context, "ifUndelivered", (real, write) -> null),
                command,
                reply));
    }

    /** Makes the next write after the flag is set fail with an I/O error, so that the node rebuilds its state. */
    static Supplier<Machine> failsOnceWhen(AtomicBoolean flag) {
        return planted((node, commands) -> handler -> (context, command, reply) -> {
            if (flag.getAndSet(false)) {
                throw new IOException("planted");
            }
            handler.run(context, command, reply);
        });
    }

    /** Plants a bug: the state machine never calls the named method of its {@link KeyListener}. */
    static Supplier<Machine> omitsKeyReport(String method) {
        return () -> with(Machine.class, new CloneMachine(), "setKeyListener", (machine, arguments) -> {
            KeyListener listener = (KeyListener) arguments[0];
            machine.setKeyListener(
                    listener == null ? null : with(KeyListener.class, listener, method, (real, ignored) -> null));
            return null;
        });
    }

    private interface WriteHandlerBug {
        WriteHandler in(WriteHandler handler);
    }

    private static Supplier<Machine> planted(BiFunction<Long, CommandTable, WriteHandlerBug> bugs) {
        AtomicLong instances = new AtomicLong();
        return () -> {
            CloneMachine clone = new CloneMachine();
            WriteHandlerBug bug = bugs.apply(instances.incrementAndGet(), clone.commands());
            return with(Machine.class, clone, "command", (machine, arguments) -> {
                machine.command(with(bug, (Applier) arguments[0]), (Command) arguments[1]);
                return null;
            });
        };
    }

    private static Applier with(WriteHandlerBug bug, Applier applier) {
        Applier writes = with(Applier.class, applier, "write", (real, arguments) -> {
            real.write(bug.in((WriteHandler) arguments[0]), (Command) arguments[1]);
            return null;
        });
        return with(Applier.class, writes, "writeOrWait", (real, arguments) -> {
            real.writeOrWait(bug.in((WriteHandler) arguments[0]), (Command) arguments[1]);
            return null;
        });
    }

    /** Returns a proxy of an object in which one method is replaced. */
    private static <T> T with(Class<T> type, T real, String name, BiFunction<T, Object[], Object> instead) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    try {
                        return method.getName().equals(name)
                                ? instead.apply(real, arguments)
                                : method.invoke(real, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }
}
