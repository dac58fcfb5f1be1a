/** Compares the members' clocks for either engine, decides which time a node believes, and reports wrong clocks. */
@org.jspecify.annotations.NullMarked
package dev.huck.raft.core.engine.clock;
