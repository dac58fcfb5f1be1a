/**
 * Commands for lists.
 *
 * <p>A list consists of chunks. A push or pop touches one chunk, while {@code LREM}, {@code LTRIM} and access by index
 * take linear time.
 */
package dev.huck.example.clone.command.list;
