/**
 * Propagation of manifests to member clusters. A <i>template</i> is an object stored in the control
 * cluster, a <i>copy</i> is its counterpart in a member, and a <i>share</i> is the number of
 * replicas assigned to a member. This package compares one desired object with its copy, and
 * applies the difference.
 */
@NullMarked
package dev.portolan.propagation.apply;

import org.jspecify.annotations.NullMarked;
