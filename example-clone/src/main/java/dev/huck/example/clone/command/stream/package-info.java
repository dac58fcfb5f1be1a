/** The stream data type, its consumer groups and its commands. */
package dev.huck.example.clone.command.stream;
