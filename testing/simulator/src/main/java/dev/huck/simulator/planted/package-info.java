/** Mutation testing of the simulator: plants bugs into the real sources, and checks that the simulator finds them. */
package dev.huck.simulator.planted;
