/** Huck and other Raft libraries, embedded and on the same load. */
@org.jspecify.annotations.NullMarked
package dev.huck.bench.peers;
