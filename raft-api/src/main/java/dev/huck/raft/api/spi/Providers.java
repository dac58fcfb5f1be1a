package dev.huck.raft.api.spi;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.internal.ProviderLoader;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds engines, log stores and transports on the module path or class path. */
public final class Providers {
    private static final Logger LOG = LoggerFactory.getLogger(Providers.class);

    private Providers() {}

    /**
     * Returns the end of an error message about a missing provider, which names the Maven artifact to add.
     *
     * @param service the service interface
     * @param wanted the provider's name; empty for Huck's default
     * @return a clause that starts with a semicolon; empty if Huck has no such provider
     */
    public static String missingArtifactHint(Class<?> service, String wanted) {
        return ProviderLoader.artifactHint(service, wanted);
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
        throw new HuckException.StartFailed(ProviderLoader.missing(service, wanted, names), null);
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
        for (String preferred : ProviderLoader.defaults(service)) {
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
        return ProviderLoader.all(service, HuckException.StartFailed::new);
    }
}
