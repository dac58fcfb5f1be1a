/** Runs the groups of a node beside its default group, on any engine: starts, stops and deletes replicas, and implements the API. */
package dev.huck.runtime.group;
