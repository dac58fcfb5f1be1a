/**
 * Blocking pops, and the redelivery of popped elements whose reply did not reach the client.
 *
 * <p>A pop that has not waited needs no claim, because its client was there when it began. Pushing back whatever was
 * not confirmed after the reply is not the default, because that is not linearizable, and breaks semaphores.
 */
package dev.huck.example.clone.command.blocking;
