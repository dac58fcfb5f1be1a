/** Compares the members' clocks for either engine, decides which time a node believes, and reports wrong clocks. */
package dev.huck.runtime.clock;
