package dev.huck.raft.core.replica.membership;

import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.cluster.VersionLimit;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.process.VersionHold;
import org.jspecify.annotations.Nullable;

/** Decides which versions a node may announce: those that its hold, the other groups and its replay allow. */
final class AnnouncedVersions {
    private final NodeEnvironment environment;
    private final Member self;
    private final VersionHold hold;
    private final SelfRegistration.Host host;

    /** @param self this node, with all versions that it supports */
    AnnouncedVersions(NodeEnvironment environment, Member self, VersionHold hold, SelfRegistration.Host host) {
        this.environment = environment;
        this.self = self;
        this.hold = hold;
        this.host = host;
    }

    /** Returns this node as it may be announced now, and lets it raise the version in use as far. */
    Member offer(Configuration configuration) {
        Member announced = announced(configuration);
        host.offer(announced.versions().machineMax());
        return announced;
    }

    /** Returns this node as it may be announced now. */
    Member announced(Configuration configuration) {
        Member recorded = configuration.member(self.storeId());
        if (recorded == null) {
            return within(VersionLimit.NONE, configuration);
        }
        Member.SupportedVersions before = recorded.versions();
        Member offered = within(
                environment.versionLimit().atLeast(before.protocolMax(), configuration.machine()), configuration);
        return host.hasReplayed() ? offered : offered.withMachineUpTo(before.machineMax());
    }

    /** Returns this node with the versions that both a limit and its hold allow. */
    Member within(VersionLimit limit, Configuration configuration) {
        VersionLimit held = hold.limit(limit, environment.replica(), configuration);
        return self.at(self.address(), held.apply(self.versions()));
    }

    /** Whether this node's entry differs from what the node offers now, or will offer once nothing limits it. */
    boolean isOutdatedIn(Configuration configuration) {
        Member recorded = configuration.member(self.storeId());
        return isOutdated(recorded, self) || isOutdated(recorded, announced(configuration));
    }

    static boolean isOutdated(@Nullable Member recorded, Member actual) {
        return recorded != null
                && !(recorded.address().equals(actual.address())
                        && recorded.versions().equals(actual.versions()));
    }
}
