package dev.huck.runtime.connection;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.spi.ClientConnection;
import dev.huck.raft.api.spi.ReplySink;
import dev.huck.runtime.apply.StateMachineRunner;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.logging.EngineLogger;
import dev.huck.runtime.queue.ReplyQueue;
import dev.huck.runtime.reply.ApplicationErrors;
import dev.huck.runtime.reply.ReplyCodec;
import dev.huck.runtime.user.ConnectionPrincipal;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Runs the state machine's {@code prepare} tasks on worker threads, and executes the command that each task returns in
 * place of the original command. A task may take long, so a connection shares its worker thread with few other
 * connections. State machine thread only, unless stated otherwise.
 */
final class CommandPreparer {
    private static final Logger LOG = EngineLogger.of(CommandPreparer.class);
    private static final int THREADS = 16;
    /** A prepared command may need preparation again, up to this depth. */
    private static final int MAX_DEPTH = 16;

    private final NodeEnvironment environment;
    private final @Nullable EventThread[] workers = new EventThread[THREADS];

    CommandPreparer(NodeEnvironment environment) {
        this.environment = environment;
    }

    /**
     * Creates the preparation of a command, which starts when the command reaches the head of its queue. Connection's
     * thread only.
     *
     * @param replies the queue of the command's connection
     * @param caller the command's client
     * @param work computes the command to execute instead
     * @param wanted the read options for the computed command
     * @return the preparation, not started yet
     */
    PreparedExecution newExecution(
            SharedConnectionContext context,
            StateMachineRunner runner,
            ReplyQueue replies,
            ConnectionCallerIdentity caller,
            Callable<Command> work,
            ReadOptions wanted) {
        return new PreparedExecution(context, runner, replies, caller, work, wanted);
    }

    private EventThread worker(long connection) {
        int at = (int) (connection % THREADS);
        EventThread worker = workers[at];
        if (worker == null) {
            worker = environment.newThread("prepare-" + at);
            workers[at] = worker;
        }
        return worker;
    }

    void close() {
        for (EventThread worker : workers) {
            if (worker != null) {
                worker.close();
            }
        }
    }

    /** The preparation of one command. It acts as a connection for that command, and buffers the command's reply. */
    final class PreparedExecution implements ClientConnection, SingleReplyConnection {
        private final SharedConnectionContext context;
        private final StateMachineRunner runner;
        private final ReplyQueue outer;
        private final ConnectionSettings settings;
        private final @Nullable ConnectionPrincipal principal;
        private final Callable<Command> work;
        private final ReadOptions wanted;
        private final ReplyCodec bytes = new ReplyCodec();
        private final CompletableFuture<Consumer<Reply>> reply = new CompletableFuture<>();
        /** The handler of the prepared command. Set on the worker thread. */
        private @Nullable GroupChannel commands;

        private boolean hasClientLeft;

        PreparedExecution(
                SharedConnectionContext context,
                StateMachineRunner runner,
                ReplyQueue outer,
                ConnectionCallerIdentity caller,
                Callable<Command> work,
                ReadOptions wanted) {
            this.context = context;
            this.runner = runner;
            this.outer = outer;
            this.settings = caller.settings().withReads(ReadOptions.DEFAULT).withNoTouch(false);
            this.principal = caller.principal();
            this.work = work;
            this.wanted = wanted;
        }

        /** Starts the preparation, and returns a future for the function that writes the reply. */
        CompletionStage<Consumer<Reply>> begin() {
            long seen = Math.max(outer.reads.highestIndexShown(), wanted.minIndex());
            ReadOptions reading = new ReadOptions(wanted.consistency(), wanted.maxStale(), seen);
            worker(outer.number).execute(() -> run(reading));
            return reply;
        }

        /** Cancels the prepared command if it is blocked, because the client has disconnected. */
        void onClientLeft() {
            worker(outer.number).execute(() -> {
                hasClientLeft = true;
                if (commands != null) {
                    commands.closed();
                }
            });
        }

        private void run(ReadOptions reading) {
            if (outer.client.preparationDepth() == MAX_DEPTH) {
                reply.complete(to -> to.error("ERR the command is prepared again and again; nothing was done"));
                return;
            }
            Command command;
            try {
                command = Objects.requireNonNull(work.call(), "the prepare task returned no command");
            } catch (Throwable e) {
                if (!(e instanceof CommandException)) {
                    LOG.error("a command of {} could not be prepared", outer, e);
                }
                String message = e instanceof CommandException refusal
                        ? ApplicationErrors.escaped(context.machine(), ApplicationErrors.message(refusal))
                        : "ERR the command could not be prepared (see the log of the node); nothing was done";
                reply.complete(to -> to.error(message));
                return;
            }
            if (!hasClientLeft) {
                GroupChannel inner =
                        new GroupChannel(this, context, runner, ClientKind.INTERNAL, 0, principal).using(settings);
                inner.replies().client.fence(outer.client.fencingTerm());
                commands = inner;
                inner.submitPrepared(command, reading, outer.client.preparationDepth());
                inner.flush();
            }
        }

        @Override
        public void flush() {
            for (byte[] each : bytes.take()) {
                long shown = commands == null ? 0 : commands.highestIndexShown();
                reply.complete(to -> {
                    outer.reads.onIndexShown(shown);
                    ReplyCodec.replay(each, to);
                });
            }
        }

        @Override
        public String remote() {
            return outer.toString();
        }

        @Override
        public String name() {
            return settings.name();
        }

        @Override
        public int protocol() {
            return settings.protocol();
        }

        @Override
        public ReplySink replies() {
            return bytes;
        }

        @Override
        public void setReading(boolean reading) {
            // This connection carries only one command, so it needs no backpressure.
        }

        @Override
        public void close() {
            reply.complete(to -> to.error("UNKNOWN the reply was lost: check the command's effect before retrying"));
        }
    }
}
