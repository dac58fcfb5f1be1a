/** Copies of files and directories, as they are and as a crash would leave them. Knows nothing of log stores. */
package dev.huck.raft.testkit.log.disk;
