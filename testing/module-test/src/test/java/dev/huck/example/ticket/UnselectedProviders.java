package dev.huck.example.ticket;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.raft.api.spi.LogStoreProvider;
import dev.huck.raft.api.spi.Transport;
import dev.huck.raft.api.spi.TransportProvider;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Supplier;

/**
 * An extra engine, log store and transport that no test selects. None of them may be opened, although each sorts first
 * by name.
 */
public final class UnselectedProviders {
    /** The provider class for each service interface. */
    static final Map<Class<?>, Class<?>> PROVIDERS = Map.of(
            Node.Engine.class, OtherEngine.class,
            LogStoreProvider.class, OtherLogStore.class,
            TransportProvider.class, OtherTransport.class);

    private static final String NAME = "a-stranger";

    private UnselectedProviders() {}

    private static UnsupportedOperationException opened() {
        return new UnsupportedOperationException("a provider was opened although it was not selected");
    }

    /** An engine that fails when it is opened. */
    public static final class OtherEngine implements Node.Engine {
        @Override
        public String name() {
            return NAME;
        }

        @Override
        public Node open(Options options, Supplier<? extends Machine> machine) {
            throw opened();
        }
    }

    /** A log store provider that fails when it is opened. */
    public static final class OtherLogStore implements LogStoreProvider {
        @Override
        public String name() {
            return NAME;
        }

        @Override
        public boolean isDurable() {
            return true;
        }

        @Override
        public boolean existsIn(Path directory) {
            return false;
        }

        @Override
        public LogStore open(Path directory, Durability durability) {
            throw opened();
        }
    }

    /** A transport provider that fails when it is opened. */
    public static final class OtherTransport implements TransportProvider {
        @Override
        public String name() {
            return NAME;
        }

        @Override
        public Transport open(Options options) {
            throw opened();
        }
    }
}
