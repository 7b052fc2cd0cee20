/**
 * The running of KubeFed's objects in the control cluster. {@code KubeFedAdmission} records the
 * author of each object and tries its translation in a dry run. {@code KubeFedReconciler} writes
 * the translated objects through the API as that author, and reports the status in KubeFed's
 * format.
 */
@NullMarked
package dev.portolan.compat.kubefed.sync;

import org.jspecify.annotations.NullMarked;
