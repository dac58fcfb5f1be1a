package dev.huck.raft.core.service;

import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.spi.ClientConnection;
import dev.huck.raft.api.spi.ReplySink;
import dev.huck.raft.core.machine.InternalClient;
import dev.huck.raft.core.reply.Faults;
import dev.huck.raft.core.reply.ResultReply;
import dev.huck.raft.core.service.ClientCommands.OneReplyEach;
import dev.huck.raft.core.users.Visitor;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * An in-process client: a connection that returns replies as values. A lock serializes the sending threads. Futures are
 * completed outside the lock, because their callbacks may send further commands.
 */
public final class LocalClient implements InternalClient {
    private static final Answer BUSY =
            refusal("BUSY too many commands of this client are in progress; nothing was done, try again");
    private static final Answer CLOSED = refusal("CLUSTERDOWN the client or its node is closed; nothing was done");
    private static final Answer LEFT =
            refusal("UNKNOWN the client was closed before the answer; the command may take effect");

    private final ReentrantLock lock = new ReentrantLock();
    /**
     * The futures of the unanswered commands, in order. Guarded by its own monitor, because the state machine thread
     * removes from it.
     */
    private final Queue<CompletableFuture<Answer>> waiting = new ArrayDeque<>();
    /** The completions of replies that the sending thread has written. Guarded by the lock. */
    private final List<Runnable> completions = new ArrayList<>();

    private final String remote;
    private final ClientCommands commands;
    /** Whether this client acts for a remote client, which can log in. */
    private final boolean isGuest;

    private volatile boolean reading = true;
    private volatile boolean closed;

    public LocalClient(ClientContext context, MachineRunner machines) {
        this(context, machines, "in-process", true, null);
    }

    /**
     * Creates a client that acts for a remote client, with the permissions of that client's user.
     *
     * @param remote the remote client's address
     */
    public LocalClient(ClientContext context, MachineRunner machines, String remote) {
        this(context, machines, remote, true, new Visitor(context.door(), remote, () -> "addr=" + remote));
    }

    LocalClient(
            ClientContext context,
            MachineRunner machines,
            String remote,
            boolean isCounted,
            @Nullable Visitor visitor) {
        this.remote = remote;
        this.isGuest = visitor != null;
        this.commands = new ClientCommands(new Connection(), context, machines, 0, isCounted, visitor);
        if (visitor != null) {
            context.connections().arrived(commands);
        }
        context.connections().opened(this, commands);
    }

    /** Creates a client for the node's internal commands, which is not counted in the client statistics. */
    static LocalClient ofEngine(ClientContext context, MachineRunner machines) {
        return new LocalClient(context, machines, "engine", false, null);
    }

    /**
     * Creates an internal client for writes that only this node can issue. Its writes are forwarded to the leader even
     * if ordinary clients are redirected.
     */
    static LocalClient toLeader(ClientContext context, MachineRunner machines) {
        LocalClient client = ofEngine(context, machines);
        client.commands.replies().alwaysForward();
        return client;
    }

    /** Makes this client's commands wait for a limited time if no leader is known. */
    void waitForLeaders() {
        commands.replies().waitForLeaders();
    }

    /**
     * Whether the given credentials permit a command.
     *
     * @param user the user's name; empty for {@code default}
     * @param password the user's password; empty if no password was given
     */
    public boolean may(String user, String password, Command command) {
        boolean isStranger = user.isEmpty() && password.isEmpty();
        byte[] secret = password.getBytes(StandardCharsets.UTF_8);
        return (isStranger || commands.login(user.isEmpty() ? null : user, secret) == null)
                && commands.refusal(command) == null;
    }

    @Override
    public CompletionStage<Result> send(Command command) {
        return send(ReadOptions.DEFAULT, command);
    }

    @Override
    public CompletionStage<Result> send(ReadOptions options, Command command) {
        return ask(options, command).thenApply(Answer::result);
    }

    private static Answer refusal(String message) {
        return Answer.of(new Result.Error(message));
    }

    @Override
    public boolean isClosed() {
        return closed;
    }

    @Override
    public long lastIndex() {
        return commands.highestIndexShown();
    }

    @Override
    public CompletionStage<Answer> ask(Command command) {
        return ask(ReadOptions.DEFAULT, command);
    }

    private CompletionStage<Answer> ask(ReadOptions options, Command command) {
        return submit(() -> {
            if (isGuest && command.name().equals("auth")) {
                login(command);
            } else if (isGuest && command.name().equals("reset")) {
                commands.reset();
                commands.reply(sink -> sink.simple("RESET"));
            } else {
                commands.submit(command, options);
            }
        });
    }

    /** Handles {@code AUTH}, which the transport would handle for a network client. */
    private void login(Command command) {
        int last = command.count() - 1;
        String error = last < 0 || last > 1
                ? Faults.message(CommandException.wrongNumberOfArguments(command))
                : commands.login(last == 0 ? null : command.string(0), command.bytes(last));
        commands.reply(sink -> {
            if (error == null) {
                sink.ok();
            } else {
                sink.error(error);
            }
        });
    }

    @Override
    public CompletionStage<Answer> write(Command command) {
        return submit(() -> commands.write(command));
    }

    private CompletionStage<Answer> submit(Runnable task) {
        CompletableFuture<Answer> answer = new CompletableFuture<>();
        List<Runnable> now = new ArrayList<>();
        lock.lock();
        try {
            if (closed || !reading) {
                Answer refused = closed ? CLOSED : BUSY;
                now.add(() -> answer.complete(refused));
            } else {
                synchronized (waiting) {
                    waiting.add(answer);
                }
                task.run();
                commands.flush();
                now.addAll(completions);
                completions.clear();
            }
        } finally {
            lock.unlock();
        }
        now.forEach(Runnable::run);
        return answer.minimalCompletionStage();
    }

    @Override
    public void close() {
        lock.lock();
        try {
            if (closed) {
                return;
            }
            closed = true;
            commands.closed();
        } finally {
            lock.unlock();
        }
        List<CompletableFuture<Answer>> left;
        synchronized (waiting) {
            left = List.copyOf(waiting);
            waiting.clear();
        }
        commands.context().connections().closed(this);
        left.forEach(each -> each.complete(LEFT));
    }

    private final class Connection implements ClientConnection, OneReplyEach {
        private final ResultReply replies = new ResultReply();

        @Override
        public String remote() {
            return remote;
        }

        @Override
        public ReplySink replies() {
            return replies;
        }

        @Override
        public void flush() {
            List<Runnable> now = lock.isHeldByCurrentThread() ? completions : new ArrayList<>();
            synchronized (waiting) {
                for (Answer result : replies.take()) {
                    CompletableFuture<Answer> answer = waiting.poll();
                    if (answer == null) {
                        // The client was closed meanwhile, which has completed all futures.
                        break;
                    }
                    now.add(() -> answer.complete(result));
                }
            }
            if (now != completions) {
                now.forEach(Runnable::run);
            }
        }

        @Override
        public void setReading(boolean read) {
            reading = read;
        }

        @Override
        public void close() {
            LocalClient.this.close();
        }
    }
}
