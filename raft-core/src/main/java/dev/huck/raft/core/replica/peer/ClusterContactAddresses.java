package dev.huck.raft.core.replica.peer;

import dev.huck.runtime.env.EventThread;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The addresses at which a node looks for its cluster: the configured addresses and all addresses that their host names
 * resolve to, tried in turn. A name may resolve to members that are gone, to other joining nodes, to this node, or to
 * nothing yet. So the names are resolved again in each round. Runs only on the event-loop thread.
 */
public final class ClusterContactAddresses {
    private final List<String> addresses;
    private final Function<String, CompletionStage<List<String>>> resolver;
    private final Supplier<? extends Collection<String>> discovered;
    private final EventThread thread;
    private final Deque<String> round = new ArrayDeque<>();
    private boolean unresolved;

    /**
     * @param addresses a comma-separated list of host:port; may be empty
     * @param resolver resolves a host name to all of its addresses
     * @param discovered returns the host:port of members found by discovery
     */
    public ClusterContactAddresses(
            String addresses,
            Function<String, CompletionStage<List<String>>> resolver,
            Supplier<? extends Collection<String>> discovered,
            EventThread thread) {
        this.addresses = Arrays.stream(addresses.split(","))
                .map(String::strip)
                .filter(address -> !address.isEmpty())
                .toList();
        this.resolver = resolver;
        this.discovered = discovered;
        this.thread = thread;
    }

    /** Returns the addresses as configured, without resolving them. */
    public List<String> addresses() {
        return addresses;
    }

    /** Whether none of the names could be resolved in the last round. */
    public boolean isUnresolved() {
        return unresolved;
    }

    @Override
    public String toString() {
        return addresses.isEmpty() ? "an address found by --discover" : String.join(", ", addresses);
    }

    /** Passes the next address to an action, once it is resolved; does nothing while no name can be resolved. */
    public void withNextAddress(Consumer<String> action) {
        if (!round.isEmpty()) {
            action.accept(round.remove());
            return;
        }
        resolve(all -> {
            round.addAll(all);
            if (!round.isEmpty()) {
                action.accept(round.remove());
            }
        });
    }

    /** Passes every address to an action, once the names are resolved. */
    public void forEachAddress(Consumer<String> action) {
        resolve(all -> all.forEach(action));
    }

    private void resolve(Consumer<Set<String>> then) {
        CompletionStage<Set<String>> resolved =
                CompletableFuture.completedFuture(new LinkedHashSet<>(discovered.get()));
        for (String address : addresses) {
            resolved = resolved.thenCombine(resolver.apply(address), (all, some) -> {
                all.addAll(some);
                return all;
            });
        }
        resolved.thenAccept(all -> thread.execute(() -> {
            unresolved = all.isEmpty();
            then.accept(all);
        }));
    }
}
