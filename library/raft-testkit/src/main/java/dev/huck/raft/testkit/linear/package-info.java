/**
 * Linearizability checkers: they decide whether every operation of a history appears to take effect at one moment
 * between its call and its return.
 */
package dev.huck.raft.testkit.linear;
