/** The node's account of memory: the heap, and the budget for clients' commands and replies. */
package dev.huck.runtime.memory;
