/** Interfaces to a node's environment: clocks, threads, files and randomness. The simulator replaces all of them. */
package dev.huck.runtime.env;
