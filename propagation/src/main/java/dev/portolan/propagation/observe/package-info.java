/**
 * The leader's view of each member: the validated inventory, workloads and services that it derives
 * from the informer caches.
 */
@NullMarked
package dev.portolan.propagation.observe;

import org.jspecify.annotations.NullMarked;
