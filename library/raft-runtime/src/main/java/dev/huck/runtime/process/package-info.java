/** The resources that exist once per process, and the environment of a node in a real JVM. */
package dev.huck.runtime.process;
