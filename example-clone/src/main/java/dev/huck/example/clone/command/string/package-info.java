/** Commands for strings, and for the counters, bitmaps and HyperLogLogs that are stored as strings. */
package dev.huck.example.clone.command.string;
