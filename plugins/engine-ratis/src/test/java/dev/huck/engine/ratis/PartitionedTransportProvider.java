package dev.huck.engine.ratis;

import dev.huck.raft.api.Options;
import dev.huck.raft.api.spi.Providers;
import dev.huck.raft.api.spi.SecurityOption;
import dev.huck.raft.api.spi.Transport;
import dev.huck.raft.api.spi.TransportProvider;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The default transport, without the frames from and to isolated nodes. Ratis does not use it between nodes. */
public final class PartitionedTransportProvider implements TransportProvider {
    /** The addresses of the isolated nodes. */
    static final Set<String> ISOLATED = ConcurrentHashMap.newKeySet();

    /** The pairs of addresses between which no frame passes. */
    static final Set<Set<String>> CUT = ConcurrentHashMap.newKeySet();

    /** Called by the service loader. */
    public PartitionedTransportProvider() {}

    @Override
    public String name() {
        return "partitioned";
    }

    private static TransportProvider real() {
        return Providers.choose(TransportProvider.class, TransportProvider::name, "redcon");
    }

    @Override
    public Optional<Set<SecurityOption>> securityOptions() {
        return real().securityOptions();
    }

    @Override
    public Transport open(Options options) throws IOException {
        Transport real = real().open(options);
        return (Transport) Proxy.newProxyInstance(
                Transport.class.getClassLoader(), new Class<?>[] {Transport.class}, (proxy, method, arguments) -> {
                    boolean isDropped = method.getName().startsWith("send")
                            && (ISOLATED.contains(real.address())
                                    || ISOLATED.contains((String) arguments[0])
                                    || CUT.contains(Set.copyOf(List.of(real.address(), (String) arguments[0]))));
                    return isDropped ? null : method.invoke(real, arguments);
                });
    }
}
