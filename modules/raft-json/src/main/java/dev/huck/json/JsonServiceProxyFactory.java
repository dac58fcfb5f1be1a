package dev.huck.json;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.spi.ServiceProxyFactory;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;

/** Creates the proxies for services that {@link Machines#of} serves. Applications call {@link Client#as(Class)}. */
public final class JsonServiceProxyFactory implements ServiceProxyFactory {
    /** Creates the factory, for {@link java.util.ServiceLoader}. */
    public JsonServiceProxyFactory() {}

    @Override
    public <T> T create(Class<T> service, Client client, Duration timeout) {
        InvocationHandler handler = new ServiceInvocationHandler(
                service, ServiceInterface.of(service), new SessionPipeline(client, timeout));
        return service.cast(Proxy.newProxyInstance(service.getClassLoader(), new Class<?>[] {service}, handler));
    }
}
