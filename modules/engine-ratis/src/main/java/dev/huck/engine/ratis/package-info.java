/**
 * Apache Ratis as the engine: its log, elections and snapshots below the seam {@code dev.huck.raft.core.contract}, Huck's machine and
 * clients above it.
 */
@org.jspecify.annotations.NullMarked
package dev.huck.engine.ratis;
