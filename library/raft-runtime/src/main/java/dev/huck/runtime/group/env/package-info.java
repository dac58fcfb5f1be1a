/**
 * The views of a node's threads, disk and transport that a replica of another group runs on.
 *
 * <p><b>Stages are pinned to pooled threads</b> ({@code SharedThreadPools}), because state machines and log stores rely
 * on one thread. A leader does not step down while another group occupies its state machine's thread. The timers of all
 * event loops fire together, and their small frames share one frame per peer ({@code FrameBundler}). Idle groups do not
 * sleep, because they could miss elections.
 *
 * <p><b>A frame for a replica that is gone is dropped</b>, and never refused, because a refusal would close the link of
 * all groups.
 */
package dev.huck.runtime.group.env;
