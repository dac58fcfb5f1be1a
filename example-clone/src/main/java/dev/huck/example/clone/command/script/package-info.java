/** Commands for scripts and function libraries. The Lua engine is a separate module. */
package dev.huck.example.clone.command.script;
