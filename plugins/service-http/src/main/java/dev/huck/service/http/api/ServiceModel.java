package dev.huck.service.http.api;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What clients may know of a typed service: its methods and its events. Thread-safe. */
final class ServiceModel {
    private final String name;
    private final int version;
    private final List<MethodModel> methods;
    private final Map<String, MethodModel> byName = new HashMap<>();
    private final @Nullable ValueType events;

    /** Null until it is needed. */
    private volatile byte @Nullable [] document;

    ServiceModel(String name, int version, List<MethodModel> methods, @Nullable ValueType events) {
        this.name = name;
        this.version = version;
        this.methods = methods;
        this.events = events;
        for (MethodModel method : methods) {
            byName.put(method.name(), method);
            byName.put(method.name().toLowerCase(Locale.ROOT), method);
            byName.put(method.command(), method);
        }
    }

    /** Returns the simple name of the interface. */
    String name() {
        return name;
    }

    /** Returns the newest version that the interface names. */
    int version() {
        return version;
    }

    List<MethodModel> methods() {
        return methods;
    }

    /** Finds a method by its present or its former name, in any case, as a command is found. */
    @Nullable
    MethodModel method(String name) {
        MethodModel exact = byName.get(name);
        return exact != null ? exact : byName.get(name.toLowerCase(Locale.ROOT));
    }

    boolean hasEvents() {
        return events != null;
    }

    @Nullable
    ValueType events() {
        return events;
    }

    /**
     * Returns an event of the feed as one line of JSON.
     *
     * @throws IllegalArgumentException if the service has no events, or the bytes are none of them
     */
    String eventToJson(byte[] event) {
        if (events == null) {
            throw new IllegalArgumentException(name + " declares no events");
        }
        try {
            return ResultConverter.toJson(events, event);
        } catch (IOException e) {
            throw new IllegalArgumentException("the event does not match the event type of " + name, e);
        }
    }

    /** Returns the OpenAPI document, which the caller must not modify. */
    byte[] document() {
        byte[] known = document;
        if (known == null) {
            known = (JsonTree.write(OpenApiDocument.of(this), true) + "\n").getBytes(StandardCharsets.UTF_8);
            document = known;
        }
        return known;
    }
}
