package dev.huck.raft.api;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a renamed part of a {@linkplain Client#as(Class) typed service}: a method, a record's component, an enum's
 * constant, a field of an exception or of the state, an exception's class, or a subclass of a sealed type.
 *
 * <p>Logs, snapshots and replies keep the former name, so old and new nodes and clients work together. Commands may use
 * either name. Keep the annotation for as long as the element exists.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.FIELD, ElementType.TYPE})
public @interface Formerly {
    /**
     * Returns the name that the element had in Java when it was added. A second renaming does not change this name.
     *
     * @return the first name
     */
    String value();
}
