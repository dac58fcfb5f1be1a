/**
 * A client for Huck clusters that follows the leader ({@link dev.huck.client.HuckClient}).
 */
package dev.huck.client;
