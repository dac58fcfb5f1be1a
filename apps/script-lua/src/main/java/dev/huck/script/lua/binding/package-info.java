/**
 * The access to Lua's native library, and the functions that both revisions of the sandbox share. Revision 1 depends on
 * their exact behaviour, and on every instruction and line number of this package's Lua files.
 */
package dev.huck.script.lua.binding;
