package dev.huck.raft.api;

import dev.huck.raft.api.internal.ProviderLoader;

/** Finds the provider that typed proxies and typed feeds need. */
final class ServiceProxyFactories {
    private ServiceProxyFactories() {}

    /** @param purpose names what needs the provider, for the error */
    static Client.ProxyFactory find(String purpose) {
        return ProviderLoader.all(Client.ProxyFactory.class, HuckException.StartFailed::new).stream()
                .findFirst()
                .orElseThrow(() -> new IllegalStateException(
                        purpose + " needs the artifact dev.huck:raft-json: add it to the class path or module path"));
    }
}
