package dev.huck.raft.api.spi;

import dev.huck.raft.api.Client;
import java.time.Duration;
import java.util.function.Function;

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

    /**
     * Returns the function that reads the events for {@link Client#feed(Class)}.
     *
     * @param type the type of the events
     * @param <E> that type
     * @return a thread-safe function, which throws an unchecked exception for an event that it can't read
     * @throws IllegalArgumentException if no event can have that type, which is the default
     */
    default <E> Function<byte[], E> eventDecoder(Class<E> type) {
        throw new IllegalArgumentException(
                getClass().getName() + " can't read events: use the raft-json of this version of Huck");
    }
}
