/**
 * The offline translation of other federations' manifests for {@code portolan migrate}. This
 * package reads a directory with the line of every field, and collects the native objects and the
 * findings. A field that no translator reads becomes a finding, so nothing is dropped silently.
 */
@NullMarked
package dev.portolan.compat.migrate;

import org.jspecify.annotations.NullMarked;
