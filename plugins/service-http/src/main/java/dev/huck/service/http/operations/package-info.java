/** The HTTP resources for monitoring: metrics and health checks. */
package dev.huck.service.http.operations;
