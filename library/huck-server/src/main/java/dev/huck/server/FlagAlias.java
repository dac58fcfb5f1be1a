package dev.huck.server;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A command-line flag of Uhaha (a Go Raft framework) that Huck accepts as an alias for one of its own settings.
 *
 * @param name the flag's name without leading dashes
 * @param setting the setting that the flag sets; null if Huck always behaves as the flag asks
 * @param value the value that the flag gives to the setting
 */
record FlagAlias(String name, @Nullable Setting setting, String value) {
    static final List<FlagAlias> ALL = List.of(
            new FlagAlias("nosync", Setting.DURABILITY, "low"),
            new FlagAlias("sync", Setting.DURABILITY, "high"),
            new FlagAlias("openreads", Setting.CONSISTENCY, "low"),
            new FlagAlias("noopenreads", Setting.CONSISTENCY, "high"),
            new FlagAlias("nonvoter", Setting.LEARNER, "true"),
            new FlagAlias("localtime", null, ""),
            new FlagAlias("try-errors", Setting.REDIRECT, "try"));

    static boolean isAlias(String name) {
        return ALL.stream().anyMatch(alias -> alias.name.equals(name));
    }

    /**
     * Replaces each alias flag by the setting and value that it stands for.
     *
     * @param given all settings by name
     * @throws UsageException if an alias contradicts another setting from the same source
     */
    static void resolve(Map<String, SettingValue> given) {
        for (FlagAlias alias : ALL) {
            SettingValue flag = given.remove(alias.name);
            Setting setting = alias.setting;
            if (flag == null || !flag.asBoolean() || setting == null) {
                continue;
            }
            SettingValue other = given.get(setting.longName());
            if (other != null
                    && other.source() == flag.source()
                    && !other.value().equalsIgnoreCase(alias.value)) {
                throw new UsageException(flag.name() + " contradicts " + other.name() + " " + other.value());
            }
            if (other == null || other.source().compareTo(flag.source()) < 0) {
                given.put(setting.longName(), new SettingValue(flag.name(), alias.value, flag.source()));
            }
        }
    }
}
