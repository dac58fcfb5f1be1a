/** The command-line tools {@code huck-sim} and {@code huck-search}. */
package dev.huck.simulator.cli;
