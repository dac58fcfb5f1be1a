/** The value types that all other packages share: cluster configurations, log entries and peer messages. */
package dev.huck.raft.core.model;
