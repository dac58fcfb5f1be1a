/** The HTTP API of a typed service: its calls in JSON, and its OpenAPI document. */
package dev.huck.service.http.api;
