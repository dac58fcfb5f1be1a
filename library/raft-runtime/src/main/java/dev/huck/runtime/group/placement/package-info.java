/** Decides where replicas and leaders should be, and changes the members of each group until they are there. */
package dev.huck.runtime.group.placement;
