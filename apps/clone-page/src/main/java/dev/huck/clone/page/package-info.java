/** Shows the keys on the status page. The classes only send commands, as the user of the page. */
package dev.huck.clone.page;
