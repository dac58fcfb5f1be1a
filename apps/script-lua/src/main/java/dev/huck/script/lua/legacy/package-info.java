/**
 * Revision 1 of the sandbox, which runs the log entries of earlier releases. Its behaviour must never change: even its
 * step counts and the line numbers of its Lua files can affect a script's result.
 */
package dev.huck.script.lua.legacy;
