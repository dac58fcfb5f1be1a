/** The engine's own files beside the log, such as the node's identity and vote. */
package dev.huck.runtime.storage;
