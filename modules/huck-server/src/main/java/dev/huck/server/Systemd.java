package dev.huck.server;

import dev.huck.raft.api.Node;
import dev.huck.raft.api.NodeStatus;
import dev.huck.raft.api.Role;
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
final class Systemd implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Systemd.class);

    private final @Nullable NotifySocket socket;
    private final long every;
    private final long patienceNanos;

    private volatile @Nullable Node node;
    private volatile boolean stopping;
    /** Accessed only on the socket's thread. */
    private long listeningSince;

    /**
     * The number of consecutive polls in which the node seemed caught up. One poll is not enough, because the node may
     * not yet know the commit index.
     */
    private int serves;

    private boolean ready;
    private String status = "";

    private Systemd(@Nullable NotifySocket socket, Duration every, Duration patience) {
        this.socket = socket;
        this.every = every.toMillis();
        this.patienceNanos = patience.toNanos();
    }

    /** Connects to systemd. If the process does not run under systemd, the returned notifier does nothing. */
    static Systemd of(Map<String, String> environment) {
        return of(environment, Duration.ofSeconds(1), Duration.ofSeconds(20));
    }

    /**
     * Connects to systemd, with the given poll interval and timeout.
     *
     * @param every how often to poll the node's status
     * @param patience how long a listening node may be without a leader before it is reported as ready
     */
    static Systemd of(Map<String, String> environment, Duration every, Duration patience) {
        String name = environment.getOrDefault("NOTIFY_SOCKET", "");
        NotifySocket socket = null;
        try {
            socket = name.isEmpty() ? null : new NotifySocket(name);
        } catch (Exception | LinkageError e) {
            LOG.warn("can't notify systemd at {}: {}; use Type=exec instead of Type=notify", name, e.toString());
        }
        Systemd systemd = new Systemd(socket, every, patience);
        if (socket != null) {
            socket.every(systemd.every, systemd::look);
        }
        return systemd;
    }

    /** Records that the node has been opened and is listening. */
    void listening(Node opened) {
        node = opened;
    }

    /** Notifies systemd that the node was asked to stop. */
    void stopping() {
        stopping = true;
        if (socket != null) {
            socket.send("STOPPING=1\nSTATUS=handing over and finishing");
        }
    }

    private void look() {
        Node opened = node;
        if (stopping) {
            return;
        }
        if (opened == null) {
            // Checking a long log is slow. Extend the start timeout, or systemd would kill the node as hanging.
            tell("reading its log", "EXTEND_TIMEOUT_USEC=" + Math.max(30_000, 10 * every) * 1_000 + "\n");
            return;
        }
        try {
            look(opened);
        } catch (RuntimeException e) {
            LOG.debug("the node has no status", e);
        }
    }

    private void look(Node opened) {
        NodeStatus now = opened.status();
        serves = now.leader().isPresent() && now.appliedIndex() >= now.commitIndex() ? serves + 1 : 0;
        long time = System.nanoTime();
        listeningSince = listeningSince == 0 ? time : listeningSince;
        String news = "";
        if (!ready && (serves > 1 || time - listeningSince > patienceNanos)) {
            ready = true;
            news = "READY=1\n";
        }
        String led = now.leader().map(leader -> "follows " + leader).orElse("waits for a leader");
        tell(opened.address() + (now.role() == Role.LEADER ? " leads" : " " + led), news);
    }

    /** Sends the status text and further assignments, unless the text is unchanged and there are no assignments. */
    private void tell(String text, String news) {
        if (socket != null && !(text.equals(status) && news.isEmpty())) {
            status = text;
            socket.send(news + "STATUS=" + text);
        }
    }

    @Override
    public void close() {
        if (socket != null) {
            socket.close();
        }
    }
}
