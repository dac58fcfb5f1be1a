/** Commands for sets. */
package dev.huck.example.clone.command.set;
