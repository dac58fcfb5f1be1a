package dev.huck.spring;

import dev.huck.raft.api.LeaderTask;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Lets a {@link LeaderTask} bean run on the leader of another group than the default group, with a client of that group. */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
public @interface LeaderOf {
    /**
     * The {@linkplain HuckService#group group of a service}.
     *
     * @return the group's name
     */
    String value();
}
