/** The tree itself: its nodes, its last changes, how it is changed, and its section of a snapshot. The commands are built on it. */
package dev.huck.coordination.tree.state;
