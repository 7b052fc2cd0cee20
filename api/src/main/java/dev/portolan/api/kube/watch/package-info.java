/**
 * Kubernetes watches, which stream the changes of a collection. A slow or disconnected client never
 * blocks the store.
 */
@NullMarked
package dev.portolan.api.kube.watch;

import org.jspecify.annotations.NullMarked;
