/** The sorted set data type and its commands. */
package dev.huck.example.clone.command.zset;
