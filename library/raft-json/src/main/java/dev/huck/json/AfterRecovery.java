package dev.huck.json;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks the write that runs first when a {@linkplain Machines#of typed service} may have lost acknowledged writes: after a
 * restore from a backup, after a forced configuration, and in a group that may have the name of a dropped group. Clients may
 * still hold numbers or grants that the state does not know, so let the method skip or revoke those.
 *
 * <p>The method is a {@code @Write(internal = true)} of the interface, without parameters. It may run more than once, and must
 * not throw an exception. If it has a {@link dev.huck.raft.api.Since}, it does not run for a state of an earlier version.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface AfterRecovery {}
