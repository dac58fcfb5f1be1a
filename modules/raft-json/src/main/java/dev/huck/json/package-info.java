/** State machines in a few lines. Start with {@link dev.huck.json.Machines}. */
package dev.huck.json;
