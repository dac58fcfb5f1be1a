/** Turns a state machine into a server program. */
package dev.huck.server;
