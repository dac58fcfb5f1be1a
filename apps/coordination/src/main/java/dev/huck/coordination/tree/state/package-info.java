/**
 * The state of the tree: its nodes, change history, transactions and snapshot format. The tree's commands are built on
 * this package.
 */
package dev.huck.coordination.tree.state;
