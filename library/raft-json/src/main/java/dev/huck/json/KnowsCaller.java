package dev.huck.json;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks the interface of a {@linkplain Machines#of typed service} whose methods use {@link CallContext#caller}. Each write
 * then carries its user's name in the log. The annotation can't be removed from a service that has run with it.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface KnowsCaller {
    /**
     * Names the version of the service from which writes know their callers. An existing service names its next version.
     *
     * @return the version, as for {@link dev.huck.raft.api.Since}
     */
    int since() default 1;
}
