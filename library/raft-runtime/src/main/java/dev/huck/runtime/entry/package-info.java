/** The content of a log entry: commands with their time and seed, or a configuration. */
package dev.huck.runtime.entry;
