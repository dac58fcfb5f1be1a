package dev.huck.raft.core.service;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.spi.ClientConnection;
import dev.huck.raft.api.spi.ReplySink;
import dev.huck.raft.core.env.Environment;
import dev.huck.raft.core.env.Stage;
import dev.huck.raft.core.reply.Faults;
import dev.huck.raft.core.reply.ReplyBytes;
import dev.huck.raft.core.service.ClientCommands.OneReplyEach;
import dev.huck.raft.core.users.Visitor;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the state machine's {@code prepare} tasks on worker threads, and executes the command that each task returns in
 * place of the original command. A task may take long, so a connection shares its worker thread with few other
 * connections. State machine thread only, unless stated otherwise.
 */
public final class Preparations {
    private static final Logger LOG = LoggerFactory.getLogger(Preparations.class);
    private static final int THREADS = 16;
    /** A prepared command may need preparation again, up to this depth. */
    private static final int MOST_IN_A_ROW = 16;

    private final Environment environment;
    private final @Nullable Stage[] stages = new Stage[THREADS];

    Preparations(Environment environment) {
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
    Execution of(
            ClientContext context,
            MachineRunner machines,
            ReplyQueue replies,
            ConnectionCaller caller,
            Callable<Command> work,
            ReadOptions wanted) {
        return new Execution(context, machines, replies, caller, work, wanted);
    }

    private Stage stage(long connection) {
        int at = (int) (connection % THREADS);
        Stage stage = stages[at];
        if (stage == null) {
            stage = environment.stage("prepare-" + at);
            stages[at] = stage;
        }
        return stage;
    }

    void close() {
        for (Stage stage : stages) {
            if (stage != null) {
                stage.close();
            }
        }
    }

    /** One preparation. It acts as a connection for the single prepared command, and buffers that command's reply. */
    final class Execution implements ClientConnection, OneReplyEach {
        private final ClientContext context;
        private final MachineRunner machines;
        private final ReplyQueue outer;
        private final String name;
        private final int protocol;
        private final int database;
        private final @Nullable Visitor visitor;
        private final Callable<Command> work;
        private final ReadOptions wanted;
        private final ReplyBytes bytes = new ReplyBytes();
        private final CompletableFuture<Consumer<Reply>> reply = new CompletableFuture<>();
        /** The handler of the prepared command. Set on the worker thread. */
        private @Nullable ClientCommands commands;

        private boolean left;

        Execution(
                ClientContext context,
                MachineRunner machines,
                ReplyQueue outer,
                ConnectionCaller caller,
                Callable<Command> work,
                ReadOptions wanted) {
            this.context = context;
            this.machines = machines;
            this.outer = outer;
            this.name = caller.name();
            this.protocol = caller.protocol();
            this.database = caller.selected();
            this.visitor = caller.visitorCopy();
            this.work = work;
            this.wanted = wanted;
        }

        /** Starts the preparation, and returns a future for the function that writes the reply. */
        CompletionStage<Consumer<Reply>> begin() {
            long seen = Math.max(outer.highestIndexShown, wanted.minIndex());
            ReadOptions reading = new ReadOptions(wanted.consistency(), wanted.maxStale(), seen);
            stage(outer.number).execute(() -> run(reading));
            return reply;
        }

        /** Cancels the prepared command if it is blocked, because the client has disconnected. */
        void leave() {
            stage(outer.number).execute(() -> {
                left = true;
                if (commands != null) {
                    commands.closed();
                }
            });
        }

        private void run(ReadOptions reading) {
            if (outer.preparations == MOST_IN_A_ROW) {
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
                        ? Faults.message(refusal)
                        : "ERR the command could not be prepared (see the log of the node); nothing was done";
                reply.complete(to -> to.error(message));
                return;
            }
            if (!left) {
                ClientCommands inner = new ClientCommands(this, context, machines, 0, false, visitor);
                commands = inner;
                inner.submitPrepared(command, reading, database, outer.preparations);
                inner.flush();
            }
        }

        @Override
        public void flush() {
            for (byte[] each : bytes.take()) {
                long shown = commands == null ? 0 : commands.highestIndexShown();
                reply.complete(to -> {
                    outer.highestIndexShown = Math.max(outer.highestIndexShown, shown);
                    ReplyBytes.replay(each, to);
                });
            }
        }

        @Override
        public String remote() {
            return outer.toString();
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public int protocol() {
            return protocol;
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
