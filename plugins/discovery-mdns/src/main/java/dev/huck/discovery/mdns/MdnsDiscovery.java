package dev.huck.discovery.mdns;

import dev.huck.common.HostPort;
import dev.huck.raft.api.spi.Discovery;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import javax.jmdns.JmDNS;
import javax.jmdns.ServiceEvent;
import javax.jmdns.ServiceInfo;
import javax.jmdns.ServiceListener;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Announces a node by multicast DNS on the network interface that has the node's address, and listens there for other
 * nodes. All blocking calls run on a dedicated thread. That thread also repeats the mDNS query while the engine polls
 * for results, because JmDNS sends a query only three times.
 */
final class MdnsDiscovery implements Discovery {
    private static final Logger LOG = LoggerFactory.getLogger("dev.huck.raft");
    private static final String TYPE = "_huck._tcp.local.";
    private static final String CLUSTER = "cluster";
    private static final String ADDRESS = "address";
    private static final long RETRY_INTERVAL_MILLIS = TimeUnit.SECONDS.toMillis(5);

    private final String cluster;
    private final String node;
    private final String address;
    /** The addresses of the discovered nodes, by the names of their announcements. */
    private final Map<String, String> found = new ConcurrentHashMap<>();

    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile boolean wasPolled;

    MdnsDiscovery(String cluster, String node, String address) {
        this.cluster = cluster;
        this.node = node;
        this.address = address;
        Thread thread = new Thread(this::run, "huck-mdns");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public Set<String> found() {
        wasPolled = true;
        return Set.copyOf(found.values());
    }

    @Override
    public void close() {
        closed.countDown();
    }

    private void run() {
        String lastWarning = "";
        try {
            do {
                try {
                    announce();
                } catch (IOException | RuntimeException e) {
                    if (!lastWarning.equals(String.valueOf(e.getMessage()))) {
                        lastWarning = String.valueOf(e.getMessage());
                        LOG.warn("multicast discovery has failed and will be retried: {}", lastWarning);
                    }
                }
            } while (!closed.await(RETRY_INTERVAL_MILLIS, TimeUnit.MILLISECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Announces this node and listens for others; blocks until the discovery is closed. */
    private void announce() throws IOException, InterruptedException {
        HostPort at = HostPort.parse(address).orElseThrow();
        InetAddress own = InetAddress.getByName(at.host());
        if (NetworkInterface.getByInetAddress(own) == null) {
            throw new IOException("no network interface has the address " + own.getHostAddress()
                    + " of this node: start it with one as --addr or --advertise, or name the others with --join");
        }
        // Pass a host name, because JmDNS would otherwise look one up, which can be slow.
        try (JmDNS multicast = JmDNS.create(own, node)) {
            multicast.registerService(
                    ServiceInfo.create(TYPE, node, at.port(), 0, 0, Map.of(CLUSTER, cluster, ADDRESS, address)));
            LOG.info("discovering other nodes of '{}' by multicast DNS on {}", cluster, own.getHostAddress());
            AnnouncementListener listener = new AnnouncementListener(multicast);
            multicast.addServiceListener(TYPE, listener);
            while (!closed.await(RETRY_INTERVAL_MILLIS, TimeUnit.MILLISECONDS)) {
                if (wasPolled) {
                    wasPolled = false;
                    multicast.removeServiceListener(TYPE, listener);
                    multicast.addServiceListener(TYPE, listener);
                }
            }
        }
    }

    /** Records the nodes that appear and disappear. Called on the threads of JmDNS. */
    private final class AnnouncementListener implements ServiceListener {
        private final JmDNS multicast;

        AnnouncementListener(JmDNS multicast) {
            this.multicast = multicast;
        }

        @Override
        public void serviceAdded(ServiceEvent event) {
            multicast.requestServiceInfo(event.getType(), event.getName());
        }

        @Override
        public void serviceRemoved(ServiceEvent event) {
            found.remove(event.getName());
        }

        /** JmDNS often resolves a service more than once, the first time without its properties. */
        @Override
        public void serviceResolved(ServiceEvent event) {
            ServiceInfo info = event.getInfo();
            String at = info.getPropertyString(ADDRESS);
            if (at != null && cluster.equals(info.getPropertyString(CLUSTER))) {
                found.put(event.getName(), at);
            }
        }
    }
}
