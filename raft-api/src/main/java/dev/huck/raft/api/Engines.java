package dev.huck.raft.api;

import dev.huck.raft.api.internal.ProviderLoader;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;

/** Finds and chooses engines. */
final class Engines {
    private Engines() {}

    static List<Node.Engine> all() {
        return ProviderLoader.all(Node.Engine.class, HuckException.StartFailed::new);
    }

    /** See {@link Node.Engine#choose}. */
    static Node.Engine choose(String wanted, Path directory, List<Node.Engine> found) {
        return found.stream()
                .filter(engine -> wanted.isEmpty() || engine.name().equals(wanted))
                .min(Comparator.<Node.Engine, Boolean>comparing(engine -> !engine.existsIn(directory))
                        .thenComparing(engine ->
                                !ProviderLoader.defaults(Node.Engine.class).contains(engine.name()))
                        .thenComparing(Node.Engine::name))
                .orElseThrow(() -> new HuckException.StartFailed(
                        ProviderLoader.missing(
                                Node.Engine.class,
                                wanted,
                                found.stream().map(Node.Engine::name).toList()),
                        null));
    }
}
