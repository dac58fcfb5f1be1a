/**
 * Threads, clocks and files: interfaces that the simulator can replace, the file formats, and the implementations for a
 * real JVM.
 */
package dev.huck.raft.core.platform;
