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
 * Finds out, on threads of their own, which commands are executed in place of others, and executes them. Such work may take
 * long, so a connection shares its thread with few others. Machine stage only, unless stated otherwise.
 */
public final class Preparations {
    private static final Logger LOG = LoggerFactory.getLogger(Preparations.class);
    private static final int THREADS = 16;
    /** A prepared command may have to be prepared itself, but not forever. */
    private static final int MOST_IN_A_ROW = 16;

    private final Environment environment;
    private final @Nullable Stage[] stages = new Stage[THREADS];

    Preparations(Environment environment) {
        this.environment = environment;
    }

    /**
     * Describes the work for a command whose turn has not come yet. Connection's thread.
     *
     * @param replies of its connection
     * @param caller its client
     * @param work gives the other command
     * @param wanted the read options for that
     * @return the work, not begun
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

    /** A connection for one command, which keeps the reply. */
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
        /** Set on the work's stage. */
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

        /** Begins when it is the command's turn; returns what writes the reply. */
        CompletionStage<Consumer<Reply>> begin() {
            long seen = Math.max(outer.highestIndexShown, wanted.minIndex());
            ReadOptions reading = new ReadOptions(wanted.consistency(), wanted.maxStale(), seen);
            stage(outer.number).execute(() -> run(reading));
            return reply;
        }

        /** The client has left: if its command waits for others, that ends. */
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
                command = Objects.requireNonNull(work.call(), "it gave no command");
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
            // There is only one command.
        }

        @Override
        public void close() {
            reply.complete(to -> to.error("UNKNOWN the reply was lost: check the command's effect before retrying"));
        }
    }
}
