/** A session that does nothing, on which the tests of transports build their stand-ins for an engine. */
package dev.huck.raft.testkit.transport.session;
