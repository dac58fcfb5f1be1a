/**
 * Locks, elections, registrations and watches in the coordination service. Start with
 * {@link dev.huck.client.coordination.CoordinationClient}.
 */
package dev.huck.client.coordination;
