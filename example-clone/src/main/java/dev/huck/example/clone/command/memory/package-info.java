/**
 * Memory limits: eviction at {@code maxmemory}, the growth limit of scripts and transactions, and {@code MEMORY USAGE}.
 *
 * <p>Scripts, and transactions that may add data, have the flag {@code may_grow}, so a node with a full heap does not
 * propose them. {@code CommandHeapGuard} checks a command when it is applied, because routing sees neither the data nor
 * earlier commands. A simulated cluster has no heap size.
 *
 * <p>The nodes' {@code MemoryGrants} are hidden settings, from which the guard and the evictor take their limits. A
 * write with a large offset blocks until the grants suffice. Other writes fail, and the nodes then enlarge the grant. A
 * wrapper command can't ask for the memory first, because a client session can't carry it.
 */
package dev.huck.example.clone.command.memory;
