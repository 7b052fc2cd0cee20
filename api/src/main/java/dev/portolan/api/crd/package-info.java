/**
 * The life cycle of CustomResourceDefinitions: validation, name acceptance, establishment and the
 * deletion of their objects. Start with {@code CrdReconciler}.
 */
@NullMarked
package dev.portolan.api.crd;

import org.jspecify.annotations.NullMarked;
