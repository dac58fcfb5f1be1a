package dev.huck.server;

import dev.huck.raft.api.Node;
import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.raft.api.admin.Role;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the node's status to systemd, if systemd started the node with {@code Type=notify}. The node is reported as
 * ready once it serves requests, so that {@code systemctl restart} on one host after the other is a rolling restart. It
 * is also reported as ready after a timeout without a leader, because the first nodes of a stopped cluster must not
 * wait for the others.
 */
final class SystemdNotifier implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SystemdNotifier.class);

    private final @Nullable SystemdNotifySocket socket;
    private final long pollInterval;
    private final long readyTimeoutNanos;

    private volatile @Nullable Node node;
    private volatile boolean stopping;
    /** Accessed only on the socket's thread. */
    private long listeningSince;

    /**
     * The number of consecutive polls in which the node seemed caught up. One poll is not enough, because the node may
     * not yet know the commit index.
     */
    private int consecutiveServingPolls;

    private boolean ready;
    private String status = "";

    private SystemdNotifier(@Nullable SystemdNotifySocket socket, Duration pollInterval, Duration readyTimeout) {
        this.socket = socket;
        this.pollInterval = pollInterval.toMillis();
        this.readyTimeoutNanos = readyTimeout.toNanos();
    }

    /** Connects to systemd. If the process does not run under systemd, the returned notifier does nothing. */
    static SystemdNotifier of(Map<String, String> environment) {
        return of(environment, Duration.ofSeconds(1), Duration.ofSeconds(20));
    }

    /**
     * Connects to systemd, with the given poll interval and timeout.
     *
     * @param pollInterval how often to poll the node's status
     * @param readyTimeout how long a listening node may be without a leader before it is reported as ready
     */
    static SystemdNotifier of(Map<String, String> environment, Duration pollInterval, Duration readyTimeout) {
        String name = environment.getOrDefault("NOTIFY_SOCKET", "");
        SystemdNotifySocket socket = null;
        try {
            socket = name.isEmpty() ? null : new SystemdNotifySocket(name);
        } catch (Exception | LinkageError e) {
            LOG.warn("can't notify systemd at {}: {}; use Type=exec instead of Type=notify", name, e.toString());
        }
        SystemdNotifier systemd = new SystemdNotifier(socket, pollInterval, readyTimeout);
        if (socket != null) {
            socket.schedulePeriodically(systemd.pollInterval, systemd::pollNode);
        }
        return systemd;
    }

    /** Records that the node has been opened and is listening. */
    void onListening(Node opened) {
        node = opened;
    }

    /** Notifies systemd that the node was asked to stop. */
    void stopping() {
        stopping = true;
        if (socket != null) {
            socket.send("STOPPING=1\nSTATUS=handing over and finishing");
        }
    }

    private void pollNode() {
        Node opened = node;
        if (stopping) {
            return;
        }
        if (opened == null) {
            // Checking a long log is slow. Extend the start timeout, or systemd would kill the node as hanging.
            sendStatus("reading its log", "EXTEND_TIMEOUT_USEC=" + Math.max(30_000, 10 * pollInterval) * 1_000 + "\n");
            return;
        }
        try {
            pollNode(opened);
        } catch (RuntimeException e) {
            LOG.debug("the node has no status", e);
        }
    }

    private void pollNode(Node opened) {
        NodeStatus now = opened.status();
        consecutiveServingPolls =
                now.leader().isPresent() && now.appliedIndex() >= now.commitIndex() ? consecutiveServingPolls + 1 : 0;
        long time = System.nanoTime();
        listeningSince = listeningSince == 0 ? time : listeningSince;
        String assignments = "";
        if (!ready && (consecutiveServingPolls > 1 || time - listeningSince > readyTimeoutNanos)) {
            ready = true;
            assignments = "READY=1\n";
        }
        String led = now.leader().map(leader -> "follows " + leader).orElse("waits for a leader");
        sendStatus(opened.address() + (now.role() == Role.LEADER ? " leads" : " " + led), assignments);
    }

    /** Sends the status text and further assignments, unless the text is unchanged and there are no assignments. */
    private void sendStatus(String text, String assignments) {
        if (socket != null && !(text.equals(status) && assignments.isEmpty())) {
            status = text;
            socket.send(assignments + "STATUS=" + text);
        }
    }

    @Override
    public void close() {
        if (socket != null) {
            socket.close();
        }
    }
}
