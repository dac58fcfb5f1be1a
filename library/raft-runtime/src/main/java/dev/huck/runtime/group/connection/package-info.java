/** Connections inside a node: from a client's session to the server of one group. */
package dev.huck.runtime.group.connection;
