/** Commands for lists. */
package dev.huck.example.clone.command.list;
