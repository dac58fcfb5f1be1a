/** Turns a state machine into a program. */
package dev.huck.server;
