/** Compares Huck with other embedded Raft libraries under the same load. */
@org.jspecify.annotations.NullMarked
package dev.huck.bench.peers;
