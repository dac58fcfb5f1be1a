package dev.huck.spring;

import dev.huck.json.Machines;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.Machine;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.context.annotation.Scope;
import org.springframework.stereotype.Component;

/**
 * Marks the implementation of a {@linkplain Machines#of typed service}, or a {@link Machine}. The application then runs a
 * node, unless {@code huck.client.nodes} makes it a client. A bean that asks for the service's interface gets a proxy.
 *
 * <p>The fields of the class are replicated state. A node calls the constructor without parameters whenever it needs an
 * empty state. The application refuses to start if Spring would inject into the class, call it, or wrap it in a proxy.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@Component
@Scope(BeanDefinition.SCOPE_PROTOTYPE)
public @interface HuckService {
    /**
     * The Raft group that runs the service. Each service needs its own group, and one service must have the default
     * group. The leader creates a missing group, whose kind has the same name.
     *
     * @return the group's name
     */
    String group() default Groups.DEFAULT;
}
