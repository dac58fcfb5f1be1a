package dev.huck.raft.api.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.function.BiFunction;

/** Loads plug-ins, and names the artifacts of missing ones. */
public final class ProviderLoader {
    private static final Map<String, String> ARTIFACTS = Map.of(
            "Engine raft", "raft-core",
            "Engine ratis", "engine-ratis",
            "LogStoreProvider segment", "log-segment",
            "LogStoreProvider lmdb", "log-lmdb",
            "LogStoreProvider chronicle", "log-chronicle",
            "TableStoreProvider rocksdb", "tables-rocksdb",
            "TransportProvider redcon", "transport-redcon");

    private static final Map<String, List<String>> DEFAULTS = Map.of(
            "Engine", List.of("raft"),
            "LogStoreProvider", List.of("segment", "lmdb"),
            "TableStoreProvider", List.of("rocksdb"),
            "TransportProvider", List.of("redcon"));

    private ProviderLoader() {}

    /** Returns the names of the providers that are used unless another is chosen, the best first. */
    public static List<String> defaults(Class<?> service) {
        return DEFAULTS.getOrDefault(service.getSimpleName(), List.of());
    }

    /** Returns the end of a message that names a provider's artifact; empty if Huck has no such provider. */
    public static String artifactHint(Class<?> service, String wanted) {
        String name = wanted.isEmpty() ? defaults(service).stream().findFirst().orElse("") : wanted;
        String artifact = ARTIFACTS.get(service.getSimpleName() + " " + name);
        return artifact == null ? "" : "; add the dependency dev.huck:" + artifact;
    }

    /** Returns the error for a provider that is not among the names. */
    public static String missing(Class<?> service, String wanted, List<String> names) {
        String there = names.isEmpty() ? "none is on the module path or the class path" : "there are " + names;
        return "ERR no " + service.getSimpleName() + (wanted.isEmpty() ? " chosen" : " '" + wanted + "'") + ": " + there
                + artifactHint(service, wanted);
    }

    /** @param failure creates the exception for a provider that can't be loaded */
    public static <S> List<S> all(Class<S> service, BiFunction<String, Throwable, RuntimeException> failure) {
        List<S> found = new ArrayList<>();
        try {
            load(service).forEach(found::add);
        } catch (ServiceConfigurationError | LinkageError e) {
            throw failure.apply("ERR a provider of " + service.getSimpleName() + " can't be loaded: " + describe(e), e);
        }
        return found;
    }

    private static String describe(Error error) {
        // JDK 17 wraps the error of a provider that can't be linked, and JDK 25 does not.
        Throwable cause = error instanceof ServiceConfigurationError ? error.getCause() : error;
        if (cause instanceof NoClassDefFoundError missing && missing.getCause() instanceof ClassNotFoundException) {
            String name = String.valueOf(missing.getMessage()).replace('/', '.');
            return "the class " + name + " is missing"
                    + (name.startsWith("dev.huck.runtime.") ? "; add the dependency dev.huck:raft-runtime" : "");
        }
        return String.valueOf(error.getMessage());
    }

    private static <S> ServiceLoader<S> load(Class<S> service) {
        // If the application has its own module layer, that layer finds more providers than the class loader.
        ModuleLayer layer = service.getModule().getLayer();
        ClassLoader loader = Thread.currentThread().getContextClassLoader();
        if (layer != null && layer != ModuleLayer.boot()) {
            return ServiceLoader.load(layer, service);
        }
        return loader == null ? ServiceLoader.load(service) : ServiceLoader.load(service, loader);
    }
}
