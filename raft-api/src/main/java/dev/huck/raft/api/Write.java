package dev.huck.raft.api;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a method of a {@linkplain Client#as(Class) typed service} that changes the state. The method runs on every
 * node, in log order, so it must be deterministic. An exception does not undo changes: check first, then change.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Write {
    /**
     * Describes the method for {@code COMMAND DOCS}.
     *
     * @return one sentence; empty by default
     */
    String value() default "";

    /**
     * Keeps the method from clients, whatever their permissions. The service's timers can still call it.
     *
     * @return false by default
     */
    boolean internal() default false;
}
