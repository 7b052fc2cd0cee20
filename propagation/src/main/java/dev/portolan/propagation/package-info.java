/**
 * Propagation: from Placements to objects in member clusters, and from their status back to the
 * templates. The entry point is {@code runtime.MembersRuntime}.
 */
@NullMarked
package dev.portolan.propagation;

import org.jspecify.annotations.NullMarked;
