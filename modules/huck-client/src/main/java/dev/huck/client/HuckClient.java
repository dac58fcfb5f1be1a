package dev.huck.client;

import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Answer.Outcome;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.ExactlyOnceClient;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.api.Result;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.MaintNotificationsConfig;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.SocketOptions;
import io.lettuce.core.SslOptions;
import io.lettuce.core.TimeoutOptions;
import io.lettuce.core.resource.ClientResources;
import io.netty.util.concurrent.EventExecutor;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/**
 * A client for a cluster of Huck nodes. It finds the leader, follows it when it changes, and repeats what may be
 * repeated:
 *
 * <pre>{@code
 * try (HuckClient client = HuckClient.connect("10.0.0.1:7481", "10.0.0.2:7481")) {
 *     client.call("SET", "greeting", "hello");
 *     String greeting = client.call("GET", "greeting").asString();
 * }
 * }</pre>
 *
 * <p><b>Repeats.</b> Reads are repeated until there is an answer. A write is repeated only if a node refused it, as it
 * was not executed then. If its reply is lost, the result is {@code UNKNOWN …}: it may have been executed. A client from
 * {@link #exactlyOnce} repeats that, too.
 *
 * <p><b>Results.</b> {@link #send} and {@link #ask} return errors as results. {@link #call} throws them. After the
 * timeout, the result says whether the command may have been executed. A status such as {@code OK} is a
 * {@link Result.Bulk}, as Lettuce does not tell them apart: read both with {@link Result#asString}.
 *
 * <p><b>Order.</b> Commands take effect in the order in which they were sent, and each sees the effects of all earlier
 * ones. So when the leader changes, a command can be refused with {@code TRY …} or {@code CLUSTERDOWN …} because a later
 * one has already been executed. That does not happen to {@link #call}, and not to those who wait for each reply.
 * Reads at {@link dev.huck.raft.api.Consistency#LOW} may go back in time when the client changes to another node.
 *
 * <p><b>Threading.</b> Thread-safe; all threads share one connection. Stages are completed on a thread of the client's, so
 * dependent actions must not block.
 */
public final class HuckClient implements Client {
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    private final RedisClient lettuce;
    private final Connector nodes;
    private final EventExecutor loop;
    private final CommandQueue queue;
    private final Duration timeout;
    /** The connection on which the node's count includes earlier connections. */
    private volatile int counted;

    private HuckClient(Builder builder) {
        timeout = builder.timeout;
        lettuce = RedisClient.create();
        // This client does what these options would do, and knows what may be repeated.
        lettuce.setOptions(ClientOptions.builder()
                .autoReconnect(false)
                .disconnectedBehavior(ClientOptions.DisconnectedBehavior.REJECT_COMMANDS)
                .maintNotificationsConfig(MaintNotificationsConfig.disabled())
                .timeoutOptions(TimeoutOptions.builder().timeoutCommands(false).build())
                .socketOptions(SocketOptions.builder()
                        .connectTimeout(builder.seeds.get(0).getTimeout())
                        .keepAlive(true)
                        .build())
                .sslOptions(builder.ssl)
                .build());
        ClientResources resources = lettuce.getResources();
        loop = resources.eventExecutorGroup().next();
        nodes = new Connector(lettuce, builder.seeds);
        queue = new CommandQueue(loop, nodes);
    }

    /**
     * Creates a client. It connects with the first command.
     *
     * @param seeds some of the nodes, as in {@link Builder#seed}
     * @return the client
     */
    public static HuckClient connect(String... seeds) {
        Builder builder = builder();
        for (String seed : seeds) {
            builder.seed(seed);
        }
        return builder.build();
    }

    /**
     * Creates a client with more settings.
     *
     * @return the builder
     */
    public static Builder builder() {
        return new Builder();
    }

    /**
     * Executes a command and waits for its reply.
     *
     * @param name the command's name, in any case
     * @param arguments {@code byte[]} is sent as it is, anything else as text
     * @return the reply, which is no error
     * @throws dev.huck.raft.api.CommandException the command failed, as when it is invalid or does not fit the data
     * @throws HuckException.OutcomeUnknown it may have been executed
     * @throws HuckException.Busy no node took it in time, and it was not executed
     */
    public Result call(String name, Object... arguments) {
        return call(timeout, Command.of(name, arguments));
    }

    /**
     * Like {@link #call(String, Object...)}, with a timeout of its own.
     *
     * @param limit how long it may take
     * @param command the command
     * @return the reply, which is no error
     */
    public Result call(Duration limit, Command command) {
        if (loop.inEventLoop()) {
            throw new IllegalStateException("call() would wait for the thread that it is called on: use ask() here");
        }
        Answer answer = submit(Request.of(command, ReadOptions.DEFAULT, deadline(limit), true))
                .toCompletableFuture()
                .join();
        if (answer.result() instanceof Result.Error error) {
            if (answer.outcome() == Outcome.UNKNOWN) {
                throw new HuckException.OutcomeUnknown(error.message());
            }
            if (answer.outcome() == Outcome.REFUSED) {
                throw new HuckException.Busy(error.message());
            }
        }
        return answer.result().orThrow();
    }

    @Override
    public CompletionStage<Result> send(Command command) {
        return ask(command).thenApply(Answer::result);
    }

    @Override
    public CompletionStage<Result> send(ReadOptions options, Command command) {
        return submit(Request.of(command, options, deadline(timeout), false)).thenApply(Answer::result);
    }

    @Override
    public CompletionStage<Answer> ask(Command command) {
        return ask(timeout, command);
    }

    /**
     * Like {@link #ask(Command)}, with a timeout of its own.
     *
     * @param limit how long it may take
     * @param command the command
     * @return completed with the reply; never exceptionally
     */
    public CompletionStage<Answer> ask(Duration limit, Command command) {
        return submit(Request.of(command, ReadOptions.DEFAULT, deadline(limit), false));
    }

    /**
     * Sends commands of which the cluster executes all or none, with nothing in between: Redis's {@code MULTI} and
     * {@code EXEC}. Not every state machine has transactions.
     *
     * @param commands the commands
     * @return completed with an array of their replies, or with an error
     */
    public CompletionStage<Answer> transaction(List<Command> commands) {
        return submit(Request.transaction(commands, deadline(timeout)));
    }

    /**
     * Creates a client whose writes are executed exactly once, however often they must be repeated: in a session, one at a
     * time. It has a connection of its own and this client's timeout. Close it before this client.
     *
     * @return the client
     */
    public ExactlyOnceClient exactlyOnce() {
        return new ExactlyOnceClient(this::connection, timeout);
    }

    private Client connection(Optional<String> leader) throws IOException {
        try {
            return nodes.connect(leader, (node, to) -> {}).toCompletableFuture().join();
        } catch (CompletionException e) {
            throw new IOException(Failures.text(e), e);
        }
    }

    private CompletionStage<Answer> submit(Request request) {
        Optional<Answer> refusal = request.refusal();
        if (refusal.isPresent()) {
            request.complete(refusal.get());
        } else {
            queue.add(request);
        }
        return request.future().minimalCompletionStage();
    }

    private static long deadline(Duration limit) {
        return System.nanoTime() + limit.toNanos();
    }

    /**
     * {@inheritDoc} Asks the node, and waits for its reply. After a change of the connection, the index also reflects what
     * other clients have done.
     */
    @Override
    public long lastIndex() {
        while (true) {
            int number = queue.connections();
            if (number > 1 && number != counted) {
                // A node counts from the begin of a connection. What was answered on earlier ones precedes any write.
                call("RAFT", "SESSION", "CLOSE", call("RAFT", "SESSION", "OPEN").asLong());
            }
            long index = number == 0 ? 0 : call("RAFT", "INDEX").asLong();
            if (number == queue.connections()) {
                counted = number;
                return index;
            }
        }
    }

    @Override
    public void close() {
        if (!loop.isShuttingDown()) {
            loop.submit(queue::close).syncUninterruptibly();
            lettuce.shutdown(Duration.ZERO, Duration.ofSeconds(2));
        }
    }

    /** Settings of a client. */
    public static final class Builder {
        private final List<RedisURI> seeds = new ArrayList<>();
        private Duration timeout = Duration.ofSeconds(30);
        private SslOptions ssl = SslOptions.create();

        private Builder() {}

        /**
         * Adds a node. One is enough if it runs when the client first connects; the client learns the others from it.
         *
         * @param address {@code host:port}, or a URI as Lettuce has them: {@code rediss://user:password@host:port} connects
         *     with TLS and as a user. The first one's user, password and TLS are used for nodes that are not seeds
         * @return this
         */
        public Builder seed(String address) {
            return seed(RedisURI.create(address.contains("://") ? address : "redis://" + address));
        }

        /**
         * Adds a node, as {@link #seed(String)} does.
         *
         * @param uri with a host and a port. Its timeout, 5 seconds if not set, is how long connecting may take, and how long a
         *     node may be silent while commands wait before it must give another sign of life
         * @return this
         */
        public Builder seed(RedisURI uri) {
            if (uri.getHost() == null) {
                throw new IllegalArgumentException("not the address of one node: " + uri);
            }
            boolean isUnlimited = uri.getTimeout().equals(RedisURI.DEFAULT_TIMEOUT_DURATION);
            seeds.add(RedisURI.builder(uri)
                    .withTimeout(isUnlimited ? PATIENCE : uri.getTimeout())
                    .build());
            return this;
        }

        /**
         * Sets how long a command may take, with all repeats.
         *
         * @param limit 30 seconds if not set
         * @return this
         */
        public Builder timeout(Duration limit) {
            timeout = limit;
            return this;
        }

        /**
         * Sets certificates and protocols for seeds with {@code rediss:}.
         *
         * @param options Lettuce's
         * @return this
         */
        public Builder ssl(SslOptions options) {
            ssl = options;
            return this;
        }

        /**
         * Creates the client.
         *
         * @return the client
         */
        public HuckClient build() {
            if (seeds.isEmpty()) {
                throw new IllegalArgumentException("a client needs the address of at least one node");
            }
            return new HuckClient(this);
        }
    }
}
