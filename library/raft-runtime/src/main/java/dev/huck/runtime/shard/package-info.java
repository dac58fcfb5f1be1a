/** Shards: creates them, copies the shared state to them, and routes commands by their keys and tips. */
package dev.huck.runtime.shard;
