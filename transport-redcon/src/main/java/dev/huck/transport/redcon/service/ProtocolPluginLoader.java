package dev.huck.transport.redcon.service;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.spi.Protocol;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;

/** Loads the {@code Protocol} plug-ins from the module path or class path. */
public final class ProtocolPluginLoader {
    private ProtocolPluginLoader() {}

    /**
     * Returns all protocols, sorted by name, so that the same protocol always wins if two recognise the same client.
     *
     * @throws HuckException.StartFailed if a protocol can't be loaded
     */
    public static List<Protocol> find() {
        List<Protocol> found = new ArrayList<>();
        try {
            load().forEach(found::add);
        } catch (ServiceConfigurationError | LinkageError e) {
            throw new HuckException.StartFailed("ERR a protocol can't be loaded: " + e, e);
        }
        found.sort(Comparator.comparing(Protocol::name));
        return List.copyOf(found);
    }

    private static ServiceLoader<Protocol> load() {
        // If the application has its own module layer, that layer finds more protocols than the class loader.
        ModuleLayer layer = ProtocolPluginLoader.class.getModule().getLayer();
        return layer == null || layer == ModuleLayer.boot()
                ? ServiceLoader.load(Protocol.class)
                : ServiceLoader.load(layer, Protocol.class);
    }
}
