/** Publishes a node's metrics through Micrometer. */
package dev.huck.metrics;
