/**
 * The four Kubernetes patch types: JSON patch, JSON merge patch, strategic merge patch, and
 * server-side apply with field ownership. All are pure functions over JSON trees.
 */
@NullMarked
package dev.portolan.api.patch;

import org.jspecify.annotations.NullMarked;
