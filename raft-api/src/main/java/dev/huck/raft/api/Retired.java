package dev.huck.raft.api;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a write method of a {@linkplain Client#as(Class) typed service} that the next release will remove. A node
 * refuses new calls of the method, but still executes the calls in its log.
 *
 * <p>Once all members run this release, the version in use rises and every node takes a snapshot. The next release may
 * then omit the method, if its interface is marked {@link Since} with the same version.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Retired {
    /**
     * Names the first version without calls of the method.
     *
     * @return the service's next version, so at least 2
     */
    int value();
}
