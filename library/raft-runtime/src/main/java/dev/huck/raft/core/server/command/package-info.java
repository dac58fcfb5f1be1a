/** The built-in commands, which every node answers itself, whichever state machine it runs. */
package dev.huck.raft.core.server.command;
