package dev.huck.json;

/**
 * Names the call that a {@linkplain CallContext#schedule(Class, java.time.Duration, ScheduledCall) timer} makes, as in
 * {@code seats -> seats.release(number)}. The function runs at once, on a proxy that only records the method and its
 * arguments.
 *
 * @param <T> the service's interface
 */
@FunctionalInterface
public interface ScheduledCall<T> {
    /**
     * Calls exactly one write method, and ignores its result.
     *
     * @param service the recording proxy
     * @throws Exception declared so that the method may have checked exceptions; the proxy never throws those
     */
    void call(T service) throws Exception;
}
