/**
 * The Redis commands of the clone, with one sub-package for each data type or feature.
 *
 * <p>The module's {@code DESIGN.md} lists the steps for a new command. {@code COMMAND DOCS}, errors and the random
 * tests follow from the command's declaration, but teach {@code RandomCommandGenerator} any new argument name. Refuse
 * arguments that are invalid in any state with a {@code check}, so that they cost no log entry.
 * {@code FollowedClusterIT} and {@code EffectSizeIT} fail for a write that they have never run.
 *
 * <p>Notify {@code ReadyKeys} when a command creates a list or sorted set. Declare a blocking command with
 * {@code blocking}, and prepare a {@code RequeueUndeliveredPopCommand} if it pops elements.
 *
 * <p>To add a data type, add it to {@code StoredValue.DataType}, and its encoding name to {@code ObjectCommands}. The
 * key stores either the whole value, whose first byte must not be 0, or the number of a collection in the
 * {@code CollectionElementStore}. {@code CollectionFieldMap} uses both forms. {@code COPY}, {@code RENAME},
 * {@code DEL}, expiry, snapshots and {@code MEMORY USAGE} then work unchanged, and {@code KeyspaceChecksum} needs only
 * a name for the type's part.
 */
package dev.huck.example.clone.command;
