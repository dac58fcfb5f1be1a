/** The node's directory on a real disk: its lock, its free space and its speed. */
package dev.huck.runtime.disk;
