/** The views of a node's threads, disk and transport that a replica of another group runs on. */
package dev.huck.runtime.group.env;
