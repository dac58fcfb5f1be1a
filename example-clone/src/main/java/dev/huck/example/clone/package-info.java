/** The Redis clone's state machine, which combines all commands into one table, and its main class. */
package dev.huck.example.clone;
