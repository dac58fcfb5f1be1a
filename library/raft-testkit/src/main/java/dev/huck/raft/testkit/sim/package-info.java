/**
 * One run of a simulated cluster: it bootstraps, serves clients while faults occur, is healed, and must then converge
 * and answer.
 */
package dev.huck.raft.testkit.sim;
