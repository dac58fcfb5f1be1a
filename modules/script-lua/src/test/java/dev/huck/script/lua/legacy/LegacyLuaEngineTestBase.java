package dev.huck.script.lua.legacy;

import dev.huck.script.lua.LuaEngineTestBase;

/** A base class that runs scripts on revision 1 of the Lua engine. */
abstract class LegacyLuaEngineTestBase extends LuaEngineTestBase {
    @Override
    protected int revision() {
        return 1;
    }
}
