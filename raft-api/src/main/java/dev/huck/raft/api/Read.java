package dev.huck.raft.api;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a method of a {@linkplain Client#as(Class) typed service} that only reads the state. The method runs on one
 * node, so it must not change the state.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Read {
    /**
     * Describes the method for {@code COMMAND DOCS}.
     *
     * @return one sentence; empty by default
     */
    String value() default "";
}
