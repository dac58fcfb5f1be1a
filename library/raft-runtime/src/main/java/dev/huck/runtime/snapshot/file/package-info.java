/** The files of snapshots and full backups. */
package dev.huck.runtime.snapshot.file;
