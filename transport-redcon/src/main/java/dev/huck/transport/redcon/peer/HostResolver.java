package dev.huck.transport.redcon.peer;

import dev.huck.common.HostPort;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Resolves host names on its own threads, because the operating system's resolver may block for seconds. */
public final class HostResolver {
    private static final int MAX_THREADS = 8;

    private final ExecutorService threads =
            new ThreadPoolExecutor(0, MAX_THREADS, 5, TimeUnit.SECONDS, new SynchronousQueue<>(), task -> {
                Thread thread = new Thread(task, "huck-resolver");
                thread.setDaemon(true);
                return thread;
            });

    /** Looks up the IP addresses of a host name. */
    @FunctionalInterface
    interface NameLookup {
        InetAddress[] addresses(String host) throws UnknownHostException;
    }

    private final NameLookup names;

    /** Creates a resolver that uses the JVM's lookup, which caches results for half a minute. */
    public HostResolver() {
        this(InetAddress::getAllByName);
    }

    public HostResolver(NameLookup names) {
        this.names = names;
    }

    /**
     * Parses an address to listen on or to connect to. A missing host means localhost.
     *
     * @throws IllegalArgumentException if the address has no port or is malformed
     */
    public static HostPort parse(String text) {
        return HostPort.parse(text)
                .filter(address -> address.port() >= 0)
                .map(address -> address.host().isEmpty() ? new HostPort("127.0.0.1", address.port()) : address)
                .orElseThrow(() -> new IllegalArgumentException(
                        "invalid address '" + text + "': expected host:port, [ipv6]:port or port"));
    }

    /** Whether the host is a literal address, which does not have to be resolved. */
    static boolean isLiteral(HostPort address) {
        return NetUtil.createInetAddressFromIpAddressString(address.host()) != null;
    }

    /**
     * Resolves a host.
     *
     * @param address host and port
     * @param executor runs the callback
     * @param found called on the executor with all addresses, in the system's order; with none if the name is unknown,
     *     or if too many names are being resolved
     */
    public void resolve(HostPort address, Executor executor, Consumer<List<InetSocketAddress>> found) {
        InetAddress literal = NetUtil.createInetAddressFromIpAddressString(address.host());
        if (literal != null) {
            found.accept(List.of(new InetSocketAddress(literal, address.port())));
            return;
        }
        try {
            threads.execute(() -> lookUp(address, executor, found));
        } catch (RejectedExecutionException e) {
            found.accept(List.of());
        }
    }

    private void lookUp(HostPort address, Executor executor, Consumer<List<InetSocketAddress>> found) {
        List<InetSocketAddress> places;
        try {
            places = Arrays.stream(names.addresses(address.host()))
                    .map(host -> new InetSocketAddress(host, address.port()))
                    .toList();
        } catch (UnknownHostException e) {
            places = List.of();
        }
        List<InetSocketAddress> result = places;
        try {
            executor.execute(() -> found.accept(result));
        } catch (RejectedExecutionException e) {
            // the transport was closed in the meantime
        }
    }

    public void close() {
        threads.shutdownNow();
    }
}
