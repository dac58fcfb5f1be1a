/** A node's metrics in Micrometer. */
package dev.huck.metrics;
