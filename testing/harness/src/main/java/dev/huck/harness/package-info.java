/** Starts, awaits and stops the programs of {@code bin} and {@code redis-server}, for tests and benchmarks. */
@org.jspecify.annotations.NullMarked
package dev.huck.harness;
