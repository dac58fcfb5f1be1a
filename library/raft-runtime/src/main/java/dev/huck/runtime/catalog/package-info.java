/** The catalog of a node's commands, and the replies with which {@code COMMAND} describes them. */
package dev.huck.runtime.catalog;
