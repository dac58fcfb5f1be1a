package dev.huck.raft.api;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a method of a {@linkplain Client#as(Class) typed service} that changes the state. The method runs on every
 * node, in log order, so it must be deterministic. In a service with tables, an exception undoes all its changes. In any
 * other service, an exception that is part of the interface undoes none: check first, then change.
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

    /**
     * Lets the method wait for other writes, with {@code CallContext.waitForChange}. Needs a service with tables. A proxy sends such a
     * call on a connection of its own, so the call delays no other, and has no order among them.
     *
     * @return false by default
     */
    boolean waits() default false;

    /**
     * Lets the method run even while the heap or the disk is full, because it deletes data. A service with tables needs no such mark.
     *
     * @return false by default
     */
    boolean freesMemory() default false;
}
