/** What a client does in a storm if it has to decide by the answers. */
package dev.huck.raft.testkit.storm.program;
