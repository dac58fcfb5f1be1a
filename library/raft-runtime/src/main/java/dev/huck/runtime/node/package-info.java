/** The parts of a node that every engine has: its API, the assembly of its server, its metrics and its leader tasks. */
package dev.huck.runtime.node;
