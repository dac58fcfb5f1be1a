package dev.huck.raft.api;

/**
 * A damaged part of a {@link NodeDirectory}.
 *
 * @param file the file, relative to the directory; the log store's folder if the file is not known
 * @param index index of the damaged log entry, or of the first of several; 0 if unknown or not a log entry
 * @param through index of the last of several consecutive damaged entries
 * @param what a description of the damage, with the offset if known
 */
public record DirectoryDamage(String file, long index, long through, String what) {}
