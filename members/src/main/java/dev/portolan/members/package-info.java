/**
 * Management of member clusters: connections, fenced propagation of manifests, observation and
 * status reporting. This package holds the types that the subpackages share; the entry point is
 * {@code runtime.MembersRuntime}.
 */
@NullMarked
package dev.portolan.members;

import org.jspecify.annotations.NullMarked;
