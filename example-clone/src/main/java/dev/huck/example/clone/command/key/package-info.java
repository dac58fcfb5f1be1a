/** Commands for keys of any type and for whole databases, and the names of keyspace events. */
package dev.huck.example.clone.command.key;
