package dev.huck.bench.load;

/**
 * The resources that a process used.
 *
 * @param micros CPU time per operation
 * @param rssMb resident memory at the end, including mapped files
 * @param anonymousMb resident memory without mapped files
 * @param peakRssMb the highest resident memory since the process started
 */
public record ProcessResourceUsage(long pid, double micros, double rssMb, double anonymousMb, double peakRssMb) {}
