/**
 * The programs {@code bin/clone import} and {@code bin/clone follow}, which migrate data from Redis. They are clients
 * of a running cluster, and send the data with the {@code IMPORT} command.
 */
package dev.huck.example.clone.migrate;
