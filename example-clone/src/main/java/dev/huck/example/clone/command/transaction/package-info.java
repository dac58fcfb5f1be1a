/** Commands that contain other commands: transactions, and the wrapper for a database other than 0. */
package dev.huck.example.clone.command.transaction;
