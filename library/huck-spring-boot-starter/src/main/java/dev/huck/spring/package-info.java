/** Runs a node or a client in a Spring Boot application. Start with {@link dev.huck.spring.HuckService}. */
@NullMarked
package dev.huck.spring;

import org.jspecify.annotations.NullMarked;
