/** The part of the replicated state that counts subscribers, and the messages that an entry publishes. */
package dev.huck.runtime.pubsub.state;
