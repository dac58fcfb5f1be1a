/** Links to and from other nodes: prioritized frames, authentication, and finding a peer's current address. */
package dev.huck.transport.redcon.peer;
