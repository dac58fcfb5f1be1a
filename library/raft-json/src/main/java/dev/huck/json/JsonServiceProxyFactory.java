package dev.huck.json;

import com.fasterxml.jackson.core.JsonParser;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.internal.SessionPipeline;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Creates the proxies for services that {@link Machines#of} serves. Applications call {@link Client#as(Class)}. */
public final class JsonServiceProxyFactory implements Client.ProxyFactory {
    /** Creates the factory, for {@link java.util.ServiceLoader}. */
    public JsonServiceProxyFactory() {}

    @Override
    public <T> T create(Class<T> service, Client client, Duration timeout) {
        ServiceInterface methods = ServiceInterface.of(service);
        SessionPipeline<Result> pipeline = ServiceCall.newPipeline(
                client, timeout, description -> InterfaceDescription.check(service, description));
        return service.cast(
                new ServiceInvocationHandler(service, methods, client, pipeline, timeout, CallOptions.NONE).newProxy());
    }

    @Override
    public <E> Function<byte[], E> eventDecoder(Class<E> type) {
        ValueCodec codec;
        try {
            codec = new ValueCodec(ValueCodec.JSON.constructType(type));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(type.getName() + " can't be the type of an event: " + e.getMessage(), e);
        }
        Set<String> components = ServiceTypes.isRecord(type)
                ? ServiceTypes.members(type).stream()
                        .flatMap(field -> Stream.of(field.getName(), StoredNames.of(field)))
                        .collect(Collectors.toSet())
                : null;
        return event -> decode(codec, components, event);
    }

    /** Unknown properties are ignored, so any other record would be read as one of zeros and nulls. */
    private static void requireSameRecord(Set<String> components, byte[] event) throws IOException {
        try (JsonParser json = ValueCodec.JSON.createParser(event)) {
            json.nextToken();
            String name = json.nextFieldName();
            if (SealedInterfaces.TYPE.equals(name)) {
                throw new IOException("the event belongs to a sealed type");
            }
            while (name != null && !components.isEmpty() && !components.contains(name)) {
                json.nextToken();
                json.skipChildren();
                name = json.nextFieldName();
                if (name == null) {
                    throw new IOException("the event has none of the components " + components);
                }
            }
        }
    }

    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // Class.cast would refuse a primitive type
    private static <E> E decode(ValueCodec codec, @Nullable Set<String> components, byte[] event) {
        try {
            if (components != null) {
                requireSameRecord(components, event);
            }
            return (E) codec.fromResult(new Result.Bulk(event));
        } catch (IOException | RuntimeException e) {
            throw new IllegalStateException(
                    "an event can't be read as a " + codec.type().toCanonical()
                            + ": use the type that the service emits, and upgrade consumers before the service emits a new subclass or constant",
                    e);
        }
    }
}
