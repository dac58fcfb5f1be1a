package dev.huck.raft.api;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Declares the events that the writes of a {@linkplain Client#as(Class) typed service} add to the {@link Feed}. */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface Emits {
    /**
     * The type of the events.
     *
     * @return a type that a parameter could have, usually a record or a sealed interface
     */
    Class<?> value();

    /**
     * The {@linkplain Since version} of the service that began to emit. Events are discarded until that version is in use.
     *
     * @return the version; 1 by default
     */
    int since() default 1;
}
