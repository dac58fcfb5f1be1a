/** The table of the built-in commands, and Huck's own, such as {@code RAFT ADD}. */
package dev.huck.runtime.command;
