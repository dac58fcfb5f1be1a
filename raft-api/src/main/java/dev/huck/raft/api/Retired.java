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
 *
 * <p>In a class with tables, this annotation also marks a field, a table or an index that the next release will remove. The
 * migrations of that version can still read it, and then its data is deleted.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.FIELD})
public @interface Retired {
    /**
     * Names the first version without calls of the method, or without the field.
     *
     * @return the service's next version, so at least 2
     */
    int value();
}
