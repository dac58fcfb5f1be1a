/**
 * Runs the groups of a node beside its default group, on any engine: starts, stops and deletes replicas, and implements
 * the API.
 *
 * <p><b>A group is a small node inside the process</b> ({@code ReplicaEnvironment}), with its own folder, log and state
 * machine, so consensus, recovery and joining are unchanged. The default group stays where it is, so that existing
 * directories still open. One log for all groups would save syncs, but would need its own garbage collection, let
 * damage hit all groups, and not work with Ratis.
 *
 * <p><b>A replica's node claims it with a fresh store id</b>, and only the first claim counts, so a group is founded
 * once. A claimed folder is never created again, because the replica would have forgotten its votes; the group replaces
 * it instead. A founding that a crash has interrupted continues only when the directory is known, which has the
 * cluster's settings.
 *
 * <p><b>Numbers of replicas are never reused.</b> A directory that knows a later number, and does not list a folder's
 * number, proves that the replica was removed. A directory that lags proves nothing, so the folder stays.
 *
 * <p><b>A group that is restored into a running cluster gets a new id</b>, so that nothing of its former replicas
 * reaches the new ones. Its record keeps the first id that it replaced, so that a former replica is set aside and not
 * deleted.
 *
 * <p><b>A forced replica reports its new cluster id to the directory</b>, which then forgets the group's other
 * replicas. A folder from before a forced configuration is renamed and never deleted ({@code ReplicaFolders.remove}),
 * as the directory may have lost entries.
 *
 * <p><b>A replica offers no newer versions than the default group uses</b> ({@code VersionLimit}), so nodes that are
 * not yet upgraded can join its group. For the same reason, a replica of the kind {@code default} announces the schema
 * that the default group has recorded, in place of its own ({@code SchemaGuard}). It must not stay silent, because an
 * old node can refuse a newer program's write only while its own schema is the recorded one. The versions and schemas
 * of other kinds are not recorded in the default group, and so not limited.
 *
 * <p><b>A newcomer is recorded with the command version in use</b>, and then announces what it offers
 * ({@code SelfRegistration}), because an empty directory can't know which version it holds. No leader raises the
 * version beyond its own offer.
 *
 * <p><b>The directory remembers the leases of a dropped or replaced group</b> until they have expired
 * ({@code LeaseRecorder}, {@code FormerLeases}). The group is asked by a write that also stops its grants, so none
 * slips in before the removal. Recording each lease as it is granted would make a lock depend on the default group.
 */
package dev.huck.runtime.group;
