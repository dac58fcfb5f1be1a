package dev.huck.raft.api;

import dev.huck.raft.api.spi.Providers;
import dev.huck.raft.api.spi.ServiceProxyFactory;

/** Finds the provider that typed proxies and typed feeds need. */
final class ServiceProxyFactories {
    private ServiceProxyFactories() {}

    /** @param purpose names what needs the provider, for the error */
    static ServiceProxyFactory find(String purpose) {
        return Providers.all(ServiceProxyFactory.class).stream()
                .findFirst()
                .orElseThrow(() -> new IllegalStateException(
                        purpose + " needs the artifact dev.huck:raft-json: add it to the class path or module path"));
    }
}
