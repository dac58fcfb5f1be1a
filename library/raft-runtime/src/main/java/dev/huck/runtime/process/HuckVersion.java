package dev.huck.runtime.process;

import java.lang.module.ModuleDescriptor;
import java.util.Optional;

/** The version of Huck. */
public final class HuckVersion {
    private HuckVersion() {}

    public static String get() {
        String version = HuckVersion.class.getPackage().getImplementationVersion();
        // A package on the module path has no version, but its module has.
        return Optional.ofNullable(HuckVersion.class.getModule().getDescriptor())
                .flatMap(ModuleDescriptor::rawVersion)
                .orElse(version == null ? "unknown" : version);
    }
}
