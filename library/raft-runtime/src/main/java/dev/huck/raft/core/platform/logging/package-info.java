/** The engine's loggers. */
package dev.huck.raft.core.platform.logging;
