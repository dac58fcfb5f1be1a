package dev.huck.json;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Says that a method has the same effect on the state and on the result on every node, although it reads a clock, draws a random
 * number, or changes a static or {@code transient} field. Huck then checks neither this method nor what only it calls.
 *
 * <pre>{@code
 * @Deterministic
 * private void warnIfLate(Order order) {
 *     if (order.due().isBefore(Instant.now())) {
 *         LOG.warn("order {} is late", order.id());
 *     }
 * }
 * }</pre>
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.CONSTRUCTOR})
public @interface Deterministic {}
