/** What operators need: metrics and health checks. */
package dev.huck.service.http.operations;
