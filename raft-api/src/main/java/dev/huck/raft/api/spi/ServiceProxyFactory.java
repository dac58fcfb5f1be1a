package dev.huck.raft.api.spi;

import dev.huck.raft.api.Client;
import java.time.Duration;

/** Creates the proxies of {@link Client#as(Class)}. Found by {@link java.util.ServiceLoader}. */
public interface ServiceProxyFactory {
    /**
     * Creates a proxy, without sending a command.
     *
     * @param service the service's interface
     * @param client sends the proxy's commands; it must answer each of them eventually
     * @param timeout how long a call is retried
     * @param <T> the service's interface
     * @return the proxy, which is thread-safe
     * @throws IllegalArgumentException if a method can't be supported; the message names the method
     */
    <T> T create(Class<T> service, Client client, Duration timeout);
}
