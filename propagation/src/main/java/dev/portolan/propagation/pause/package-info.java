/**
 * The pause of a control cluster: the gate that enforces it, the leases that reveal a stale state
 * or a second leader, the preview, the take-over of copies, and the resume.
 */
@NullMarked
package dev.portolan.propagation.pause;

import org.jspecify.annotations.NullMarked;
