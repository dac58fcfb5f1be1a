package dev.huck.server;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.raft.api.admin.Role;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies directives such as {@code maxmemory} with {@code CONFIG SET} when a node has opened. Only the first leader of
 * a new cluster sets the replicated ones, because a node with an outdated file must not change a running cluster. The
 * other nodes warn if their file differs from the cluster.
 */
final class StartupConfigSetter {
    private static final Logger LOG = LoggerFactory.getLogger(StartupConfigSetter.class);
    private static final long POLL_INTERVAL_MILLIS = 10;
    /** How long a value must differ on an up-to-date node. The first leader may be about to set the value. */
    private static final Duration WARNING_DELAY = Duration.ofSeconds(2);

    private final RedisConfiguration file;
    private final Node node;
    private final Options options;
    private final boolean isNewNode;
    private final CountDownLatch applied = new CountDownLatch(1);

    private StartupConfigSetter(RedisConfiguration file, Node node, Options options, boolean isNewNode) {
        this.file = file;
        this.node = node;
        this.options = options;
        this.isNewNode = isNewNode;
    }

    /**
     * Starts to apply the directives, on a thread that ends with its work or with the node.
     *
     * @param isNewNode whether the node's directory was empty
     */
    static StartupConfigSetter start(RedisConfiguration file, Node node, Options options, boolean isNewNode) {
        StartupConfigSetter setter = new StartupConfigSetter(file, node, options, isNewNode);
        if (file.local().isEmpty() && file.replicated().isEmpty()) {
            setter.applied.countDown();
        } else {
            Thread thread = new Thread(setter::run, "huck-config");
            thread.setDaemon(true);
            thread.start();
        }
        return setter;
    }

    /** Waits, at most for the join timeout, until the directives that this node must set have taken effect. */
    void awaitApplied() {
        try {
            if (!applied.await(options.joinTimeout().toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.warn("the settings of the configuration file are still waiting for a leader");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void run() {
        try (Client client = node.client()) {
            for (RedisDirective line : file.local()) {
                set(client, line);
            }
            if (isNewNode && isFirstLeader()) {
                // Equal values are not written, because a node that has accepted a write can't be invited any more.
                for (RedisDirective line : differing(client)) {
                    set(client, line);
                }
            }
            applied.countDown();
            warnOfDifferences(client);
        } catch (HuckException | InterruptedException e) {
            LOG.debug("the node has stopped before its settings were compared with the configuration file", e);
        } finally {
            applied.countDown();
        }
    }

    /** A node that joins an existing cluster always sees another leader first. */
    private boolean isFirstLeader() throws InterruptedException {
        NodeStatus status = awaitPoll();
        while (status.leader().isEmpty()) {
            status = awaitPoll();
        }
        return status.role() == Role.LEADER;
    }

    private NodeStatus awaitPoll() throws InterruptedException {
        Thread.sleep(POLL_INTERVAL_MILLIS);
        NodeStatus status = node.status();
        if (status.role() == Role.SHUTDOWN) {
            throw new HuckException.Stopped("ERR the node has stopped");
        }
        return status;
    }

    /** Sets a value. A new leader may refuse writes at first, so a failure is retried until the request timeout. */
    private void set(Client client, RedisDirective line) throws InterruptedException {
        long began = System.nanoTime();
        while (config(client, "SET", line.name(), line.value()) instanceof Result.Error error) {
            if (System.nanoTime() - began > options.requestTimeout().toNanos()) {
                LOG.error("{} could not be set: {}", line, error.message());
                return;
            }
            awaitPoll();
        }
    }

    private void warnOfDifferences(Client client) throws InterruptedException {
        long currentSince = System.nanoTime();
        while (System.nanoTime() - currentSince < WARNING_DELAY.toNanos()) {
            NodeStatus status = awaitPoll();
            if (status.leader().isEmpty()
                    || status.appliedIndex() < status.configuration().index()) {
                currentSince = System.nanoTime();
            }
        }
        long committed = node.status().commitIndex();
        NodeStatus status = awaitPoll();
        while (status.appliedIndex() < committed) {
            status = awaitPoll();
        }
        for (RedisDirective line : differing(client)) {
            LOG.warn(
                    "{} applies only to a new cluster, and this cluster has '{}'; to change it, send CONFIG SET {} '{}'",
                    line,
                    current(client, line),
                    line.name(),
                    line.value());
        }
    }

    private List<RedisDirective> differing(Client client) {
        return file.replicated().stream()
                .filter(line -> !isEqual(line, current(client, line)))
                .toList();
    }

    private static boolean isEqual(RedisDirective line, String current) {
        String wanted = line.value();
        if (line.name().equals("notify-keyspace-events")) {
            // Each letter is a class of events, and their order means nothing.
            return wanted.chars()
                    .boxed()
                    .collect(Collectors.toSet())
                    .equals(current.chars().boxed().collect(Collectors.toSet()));
        }
        return wanted.toLowerCase(Locale.ROOT).equals(current)
                || (RedisDirective.size(wanted).isPresent()
                        && RedisDirective.size(wanted).equals(RedisDirective.size(current)));
    }

    private static String current(Client client, RedisDirective line) {
        Result reply = config(client, "GET", line.name()).orThrow();
        return ((Result.Array) reply).elements().get(1).asString();
    }

    private static Result config(Client client, Object... arguments) {
        return client.send("CONFIG", arguments).toCompletableFuture().join();
    }
}
