/** The cluster's members, configurations and settings: data types that every other package may use. */
package dev.huck.runtime.cluster;
