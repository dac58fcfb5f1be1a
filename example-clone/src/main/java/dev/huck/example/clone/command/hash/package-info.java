/** Commands for hashes. */
package dev.huck.example.clone.command.hash;
