/** Commands that import or export data in the RDB format of Redis. */
package dev.huck.example.clone.command.dump;
