package dev.huck.raft.api.spi;

import dev.huck.raft.api.HuckException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds engines, log stores and transports on the module path or class path. */
public final class Providers {
    private static final Logger LOG = LoggerFactory.getLogger(Providers.class);
    /** Preferred names, in order, if several providers are available and none is named. */
    private static final Map<Class<?>, List<String>> DEFAULTS = Map.of(
            Engine.class, List.of("raft"),
            LogStoreProvider.class, List.of("segment", "lmdb"),
            TransportProvider.class, List.of("redcon"));

    /** The Maven artifacts of Huck's own providers, by the provider's name. */
    private static final Map<Class<?>, Map<String, String>> ARTIFACTS = Map.of(
            Engine.class, Map.of("raft", "raft-core", "ratis", "engine-ratis"),
            LogStoreProvider.class, Map.of("segment", "log-segment", "lmdb", "log-lmdb", "chronicle", "log-chronicle"),
            TransportProvider.class, Map.of("redcon", "transport-redcon"));

    private Providers() {}

    /**
     * Returns the end of an error message about a missing provider, which names the Maven artifact to add.
     *
     * @param service the service interface
     * @param wanted the provider's name; empty for Huck's default
     * @return a clause that starts with a semicolon; empty if Huck has no such provider
     */
    public static String missingArtifactHint(Class<?> service, String wanted) {
        String name =
                wanted.isEmpty() ? DEFAULTS.getOrDefault(service, List.of("")).get(0) : wanted;
        String artifact = ARTIFACTS.getOrDefault(service, Map.of()).get(name);
        return artifact == null ? "" : "; add the dependency dev.huck:" + artifact;
    }

    /**
     * Returns the provider of the given name, or the {@linkplain #preferred preferred} one if the name is empty.
     *
     * @param service the service interface
     * @param name returns a provider's name
     * @param wanted the name; may be empty
     * @param <S> the service
     * @return the provider
     * @throws HuckException.StartFailed if there is none; the message lists the available ones
     */
    public static <S> S choose(Class<S> service, Function<S, String> name, String wanted) {
        return choose(service, name, wanted, all(service));
    }

    private static <S> S choose(Class<S> service, Function<S, String> name, String wanted, List<S> found) {
        List<String> names = found.stream().map(name).toList();
        if (wanted.isEmpty() && !found.isEmpty()) {
            return preferred(service, name, found);
        }
        int at = names.indexOf(wanted);
        if (at >= 0) {
            return found.get(at);
        }
        String there = names.isEmpty() ? "none is on the module path or the class path" : "there are " + names;
        throw new HuckException.StartFailed(
                "ERR no " + service.getSimpleName() + (wanted.isEmpty() ? " chosen" : " '" + wanted + "'") + ": "
                        + there + missingArtifactHint(service, wanted),
                null);
    }

    /**
     * Returns the engine for a directory: the engine with the given name, else the engine whose data is in the
     * directory, else the preferred {@linkplain Engine#isComplete complete} engine.
     *
     * @param wanted the name; may be empty
     * @param directory the node's directory; may not exist
     * @return the engine
     * @throws HuckException.StartFailed if there is none
     */
    public static Engine engine(String wanted, Path directory) {
        return engine(wanted, directory, all(Engine.class));
    }

    static Engine engine(String wanted, Path directory, List<Engine> found) {
        List<Engine> there =
                found.stream().filter(engine -> engine.existsIn(directory)).toList();
        if (there.isEmpty() && wanted.isEmpty() && found.size() > 1) {
            there = found.stream().filter(Engine::isComplete).toList();
        }
        return wanted.isEmpty() && !there.isEmpty()
                ? preferred(Engine.class, Engine::name, there)
                : choose(Engine.class, Engine::name, wanted, found);
    }

    /**
     * Chooses a provider if none is named: Huck's default, else the only provider, else the first by name, with a
     * warning. So an additional provider on the path never prevents a program from starting.
     *
     * @param service the service interface
     * @param name returns a provider's name
     * @param there the providers to choose from, at least one
     * @param <S> the service
     * @return the provider
     */
    public static <S> S preferred(Class<S> service, Function<S, String> name, List<S> there) {
        List<String> names = there.stream().map(name).toList();
        for (String preferred : DEFAULTS.getOrDefault(service, List.of())) {
            int at = names.indexOf(preferred);
            if (at >= 0) {
                return there.get(at);
            }
        }
        S first = Collections.min(there, Comparator.comparing(name));
        if (there.size() > 1) {
            LOG.warn(
                    "several providers of {} found, {}: using '{}'. Choose one in the options to silence this",
                    service.getSimpleName(),
                    names,
                    name.apply(first));
        }
        return first;
    }

    /**
     * Returns all available providers.
     *
     * @param service the service interface
     * @param <S> the service
     * @return the providers, in the order in which they were found
     * @throws HuckException.StartFailed if one can't be loaded
     */
    public static <S> List<S> all(Class<S> service) {
        List<S> found = new ArrayList<>();
        try {
            load(service).forEach(found::add);
        } catch (ServiceConfigurationError | LinkageError e) {
            throw new HuckException.StartFailed(
                    "ERR a provider of " + service.getSimpleName() + " can't be loaded: " + describe(e), e);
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
