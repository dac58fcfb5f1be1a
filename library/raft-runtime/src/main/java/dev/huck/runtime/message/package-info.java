/** The messages between nodes, as data; package {@code wire} turns them into bytes. */
package dev.huck.runtime.message;
