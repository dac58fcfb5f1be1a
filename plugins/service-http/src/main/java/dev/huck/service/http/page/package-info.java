/** The cluster status page at {@code /}, and the resources that its scripts request. */
package dev.huck.service.http.page;
