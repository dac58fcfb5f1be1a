/** What only a state machine or a transport that imitates Redis needs. */
package dev.huck.raft.api.redis;
