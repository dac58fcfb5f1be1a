/** The engine's loggers. */
package dev.huck.runtime.logging;
