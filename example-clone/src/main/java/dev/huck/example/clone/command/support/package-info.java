/** Helpers that the commands of several data types share: argument parsing, replies and random sampling. */
package dev.huck.example.clone.command.support;
