/**
 * The connection to each member cluster, its health, and the agent that runs in it. This package
 * holds the types that the subpackages share.
 */
@NullMarked
package dev.portolan.members;

import org.jspecify.annotations.NullMarked;
