/** Compares state digests between members, and rebuilds a state machine that has diverged or failed. */
package dev.huck.runtime.comparison;
