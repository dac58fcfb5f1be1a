/** Redis's commands that every node answers itself, whichever state machine it runs. */
package dev.huck.runtime.redis;
