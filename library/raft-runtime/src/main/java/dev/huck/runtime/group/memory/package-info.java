/** Divides the heap and the {@code maxmemory} of a node among its replicas. */
package dev.huck.runtime.group.memory;
