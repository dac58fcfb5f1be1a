/** Support classes for benchmark scenarios: servers, loads, external programs and repeated measurements. */
package dev.huck.bench.scenarios.support;
