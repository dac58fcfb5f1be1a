package dev.huck.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Beside {@code @SpringBootTest}, replaces the application's node or client by a cluster of real nodes in the test's process,
 * with temporary directories and free ports. Needs the artifact {@code dev.huck:raft-testkit}.
 *
 * <p>Proxies and leader tasks follow the leader. Inject the {@code TestCluster} to kill nodes; they are restarted after each
 * test. Tests that share an application context share the cluster's data.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface HuckTest {
    /**
     * The size of the cluster.
     *
     * @return the number of nodes, at least 1
     */
    int nodes() default 3;
}
