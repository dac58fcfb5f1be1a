package dev.huck.json;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.ReadOptions;
import java.lang.reflect.Proxy;
import java.util.Objects;
import java.util.function.UnaryOperator;

/**
 * Creates views of a typed service's {@linkplain Client#as(Class) proxy}, whose calls have other options:
 *
 * <pre>{@code
 * long balance = Calls.with(bank, Consistency.LOW).balance("anna");
 * Receipt receipt = Calls.withKey(bank, requestId).transfer("anna", "ben", 30);
 * }</pre>
 *
 * <p>A view shares the proxy's session, timeout and order of calls, and does not change the proxy. Views are thread-safe,
 * and cheap enough to create one for each call. A view of a view keeps the options that it does not replace.
 *
 * <p>All methods throw {@link IllegalArgumentException} for an object that is neither a proxy nor a view.
 */
public final class Calls {
    private Calls() {}

    /**
     * Returns a view that reads at a consistency level. Writes are not affected.
     *
     * @param proxy a proxy or a view
     * @param consistency the level
     * @param <T> the service's interface
     * @return the view
     */
    public static <T> T with(T proxy, Consistency consistency) {
        return with(proxy, ReadOptions.at(consistency));
    }

    /**
     * Returns a view that reads with the given options. Writes are not affected.
     *
     * @param proxy a proxy or a view
     * @param options the level, the limit of staleness and the minimum index
     * @param <T> the service's interface
     * @return the view
     */
    public static <T> T with(T proxy, ReadOptions options) {
        Objects.requireNonNull(options, "options");
        return view(proxy, old -> new CallOptions(options, old.key(), old.observer()));
    }

    /**
     * Returns a view whose writes have an idempotency key. While the cluster remembers the key, a repetition of the
     * write is not executed, and gets the outcome of the first call, even in another process. A different write with that
     * key fails with the {@link CommandException} {@code KEYREUSED}. Reads are not affected.
     *
     * @param proxy a proxy or a view
     * @param key identifies one write, as the {@code Idempotency-Key} of an HTTP request does; not empty
     * @param <T> the service's interface
     * @return the view
     */
    public static <T> T withKey(T proxy, String key) {
        if (Objects.requireNonNull(key, "key").isEmpty()) {
            throw new IllegalArgumentException("the idempotency key is empty: use a unique text, such as a UUID");
        }
        if (UnpairedSurrogates.indexIn(key) >= 0) {
            throw new IllegalArgumentException("the idempotency key has half a character (an unpaired surrogate)");
        }
        return view(proxy, old -> new CallOptions(old.reads(), key, old.observer()));
    }

    /**
     * Returns a view whose calls are reported to an observer. For Micrometer, use {@code HuckObservations} of the
     * artifact {@code dev.huck:huck-metrics}.
     *
     * @param proxy a proxy or a view
     * @param observer replaces the observer that the given view has
     * @param <T> the service's interface
     * @return the view
     */
    public static <T> T withObserver(T proxy, CallObserver observer) {
        Objects.requireNonNull(observer, "observer");
        return view(proxy, old -> new CallOptions(old.reads(), old.key(), observer));
    }

    @SuppressWarnings("unchecked") // a view has the class of its proxy
    private static <T> T view(T proxy, UnaryOperator<CallOptions> change) {
        if (proxy instanceof Proxy && Proxy.getInvocationHandler(proxy) instanceof ServiceInvocationHandler handler) {
            return (T) handler.with(change).newProxy();
        }
        throw new IllegalArgumentException(proxy.getClass().getName()
                + " is not the proxy of a typed service: pass the result of Client.as, without a wrapper");
    }
}
