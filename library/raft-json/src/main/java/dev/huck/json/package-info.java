/** Builds small state machines from a plain object, with JSON snapshots. Start with {@link dev.huck.json.Machines}. */
package dev.huck.json;
