/** Lets the status page show the raw state of a typed service, and tells the page which groups have such a service. */
package dev.huck.service.http.console;
