package dev.huck.raft.core.server.acl;

import dev.huck.raft.api.Command;
import java.util.Set;

/** Resolves the key flag {@code variable_flags}, which means that a command's options decide how it uses the key. */
public final class VariableKeyAccess {
    private VariableKeyAccess() {}

    /** {@code SET} reads the key only if it has {@code GET} among its options. */
    public static boolean isSetWithoutGet(Set<String> access, Command command) {
        boolean isBlind = access.contains("variable_flags") && command.name().equals("set");
        for (int i = 2; i < command.count(); i++) {
            isBlind &= !command.is(i, "get");
        }
        return isBlind;
    }
}
