/** Model checking: explores all orders of events in a few consensus cores within bounds, visiting each state once. */
package dev.huck.simulator.search;
