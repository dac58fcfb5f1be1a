/** Geospatial commands, which store locations in sorted sets. */
package dev.huck.example.clone.command.geo;
