/**
 * Writes, inspects and restores backups: full backups, and the archived log entries between them. The rest of the node
 * never waits for the threads that write them.
 */
package dev.huck.runtime.backup;
