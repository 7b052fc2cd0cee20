/**
 * Placement policies and quotas: the rules by which users select objects and clusters, divide
 * replicas, weight scores and limit resources.
 */
@NullMarked
package dev.portolan.model.policy;

import org.jspecify.annotations.NullMarked;
