/** Readers and builders for the fields that Kubernetes objects of all kinds share. */
@NullMarked
package dev.portolan.model.object;

import org.jspecify.annotations.NullMarked;
