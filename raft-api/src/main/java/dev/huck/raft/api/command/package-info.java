/** Describes a command's arguments: their number, their syntax, and which of them are keys. */
package dev.huck.raft.api.command;
