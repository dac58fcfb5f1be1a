package dev.huck.script.lua.legacy;

import dev.huck.script.lua.LuaEngineTestBase;
import org.junit.jupiter.api.Tag;

/**
 * A base class that runs scripts on revision 1 of the Lua engine. That revision never changes, so the short tests only
 * compare it with a digest from its release.
 */
@Tag("long")
abstract class LegacyLuaEngineTestBase extends LuaEngineTestBase {
    @Override
    protected int revision() {
        return 1;
    }
}
