/**
 * Memory limits: eviction at {@code maxmemory}, the growth limit of scripts and transactions, and {@code MEMORY USAGE}.
 */
package dev.huck.example.clone.command.memory;
