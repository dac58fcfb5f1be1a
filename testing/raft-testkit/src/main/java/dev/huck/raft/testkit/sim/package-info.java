/** One run of a simulated cluster: it forms, works while things break, is healed, and must then agree and answer. */
package dev.huck.raft.testkit.sim;
