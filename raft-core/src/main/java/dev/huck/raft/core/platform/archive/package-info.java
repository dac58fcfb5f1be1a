/** The files in a folder of backups: full backups, and the archived log entries between them. */
package dev.huck.raft.core.platform.archive;
