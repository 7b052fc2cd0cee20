/**
 * The review resources behind {@code kubectl auth can-i} and {@code whoami}. They are evaluated on
 * creation and never stored.
 */
@NullMarked
package dev.portolan.api.kube.review;

import org.jspecify.annotations.NullMarked;
