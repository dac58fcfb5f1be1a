/** The provider of Lua engines, and revision 2 of the sandbox, which runs scripts as Redis 7.4 does. */
package dev.huck.script.lua;
