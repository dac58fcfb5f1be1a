package dev.huck.spring;

import dev.huck.raft.api.Groups;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Repeatable;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * On a configuration class, adds a bean that is a proxy for a typed service. A client uses this annotation if it has only the
 * service's interface, and no {@link HuckService}.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@Repeatable(ImportHuckProxy.Container.class)
public @interface ImportHuckProxy {
    /**
     * The service's interface.
     *
     * @return the interface
     */
    Class<?> value();

    /**
     * The Raft group that runs the service. {@code @Qualifier} with this name chooses among the proxies of one interface.
     *
     * @return the group's name, which may have placeholders such as {@code ${tenant}}
     */
    String group() default Groups.DEFAULT;

    /** Holds repeated annotations. */
    @Documented
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.TYPE)
    @interface Container {
        /**
         * The repeated annotations.
         *
         * @return the annotations
         */
        ImportHuckProxy[] value();
    }
}
