/** Compares the HTTP API of a typed service with RESP, and with a controller of Spring MVC. */
@org.jspecify.annotations.NullMarked
package dev.huck.bench.http;
