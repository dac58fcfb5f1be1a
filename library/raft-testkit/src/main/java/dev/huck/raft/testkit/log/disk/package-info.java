/**
 * Models of files and directories, as they are and as a crash would leave them. This package does not depend on log
 * stores.
 */
package dev.huck.raft.testkit.log.disk;
