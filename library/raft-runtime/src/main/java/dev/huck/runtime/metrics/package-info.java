/** The counters and histograms of a node. */
package dev.huck.runtime.metrics;
