package dev.huck.json;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a method of a {@linkplain Machines#of typed service}'s class that converts the data when the version rises. It runs as a write
 * does, exactly once, and calls wait until it has finished:
 *
 * <pre>
 * &#64;Migration(value = 2, over = "orders")
 * void addTotals(Long id, Order order) {
 *     totals.merge(order.customer(), order.cents(), Long::sum);
 * }
 * </pre>
 *
 * <p>The migrations of a version run in the order of their names. A new cluster runs them too. If a migration throws an exception, the
 * nodes log that, and refuse calls. Then correct the method, and set {@link #correctedIn}.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Migration {
    /**
     * Names the version.
     *
     * @return the service's next version, so at least 2
     */
    int value();

    /**
     * Names the version that corrects this method after it has failed. When that version comes into use, the migration continues with
     * the step that has failed. A group in which it has finished does not run it again.
     *
     * @return the service's next version; 0, the default, for none
     */
    int correctedIn() default 0;

    /**
     * Names a field of the class whose entries the method gets one by one, in logged steps of up to 1,000. For a {@link Table}, or a
     * {@linkplain dev.huck.raft.api.Retired retired} {@code Map}, the method takes a key and a value. For a retired {@code Collection}, it
     * takes an element. A retired map or set loses the entries that the method has got.
     *
     * @return empty, the default, for a method without parameters, which is called once
     */
    String over() default "";
}
