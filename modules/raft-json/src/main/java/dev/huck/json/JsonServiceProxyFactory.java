package dev.huck.json;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.spi.ServiceProxyFactory;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Function;

/** Creates the proxies for services that {@link Machines#of} serves. Applications call {@link Client#as(Class)}. */
public final class JsonServiceProxyFactory implements ServiceProxyFactory {
    /** Creates the factory, for {@link java.util.ServiceLoader}. */
    public JsonServiceProxyFactory() {}

    @Override
    public <T> T create(Class<T> service, Client client, Duration timeout) {
        ServiceInterface methods = ServiceInterface.of(service);
        SessionPipeline pipeline =
                new SessionPipeline(client, timeout, description -> InterfaceDescription.check(service, description));
        return service.cast(new ServiceInvocationHandler(service, methods, pipeline, CallOptions.NONE).newProxy());
    }

    @Override
    public <E> Function<byte[], E> eventDecoder(Class<E> type) {
        ValueCodec codec;
        try {
            codec = new ValueCodec(ValueCodec.JSON.constructType(type));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(type.getName() + " can't be the type of an event: " + e.getMessage(), e);
        }
        return event -> decode(codec, event);
    }

    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // Class.cast would refuse a primitive type
    private static <E> E decode(ValueCodec codec, byte[] event) {
        try {
            return (E) codec.fromResult(new Result.Bulk(event));
        } catch (IOException | RuntimeException e) {
            throw new IllegalStateException(
                    "an event can't be read as a " + codec.type().toCanonical()
                            + ": use the type that the service emits, and upgrade consumers before the service emits a new subclass or constant",
                    e);
        }
    }
}
