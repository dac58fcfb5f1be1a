/**
 * Blocking commands: blocked clients, their wake-ups, delivery acknowledgements, and the redelivery of elements that
 * reached no client.
 */
package dev.huck.runtime.blocking;
