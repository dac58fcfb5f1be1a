/**
 * Drives consensus cores step by step, without threads or I/O: the caller chooses when every write, message and tick
 * happens.
 */
package dev.huck.simulator.core;
