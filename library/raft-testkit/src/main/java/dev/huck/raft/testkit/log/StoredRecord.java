package dev.huck.raft.testkit.log;

import java.nio.file.Path;

/**
 * The location of a record in a store's files.
 *
 * @param kind a description, such as {@code entry} or {@code header of a segment}
 * @param file the file, in the store's directory
 * @param offset the offset of the record's first byte
 * @param length length in bytes, at least 1
 */
public record StoredRecord(String kind, Path file, long offset, int length) {}
