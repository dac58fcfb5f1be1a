/** Marks at the engine's rare branches, by which a simulated run proves which cases it has tested. */
package dev.huck.runtime.coverage;
