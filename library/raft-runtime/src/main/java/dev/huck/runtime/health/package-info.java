/** Finds out which nodes respond and which groups are unavailable or endangered, without needing any leader. */
package dev.huck.runtime.health;
