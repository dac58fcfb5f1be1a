/**
 * Commands for scripts and function libraries. The Lua engine is a separate module.
 *
 * <p>Scripts and functions are in snapshots. Of the scripts that were sent only with {@code EVAL}, the last 500 are
 * kept. If one node can't run scripts, the cluster refuses them. An entry's command version selects the revision of the
 * Lua engine, and a snapshot records which revision has loaded each library. An entry names the script's user and not
 * the user's rules, which may be longer than the script's arguments.
 *
 * <p>A shard compiles only the scripts that it runs. All shards have the same libraries, because the usual port must
 * show them as one. A replica's port accepts the writes of a script, because that port also serves clients while the
 * shard's leader changes.
 */
package dev.huck.example.clone.command.script;
