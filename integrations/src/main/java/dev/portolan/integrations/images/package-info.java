/** Admission by ImagePolicies: digests, cosign's signatures, and trivy's reports. */
@NullMarked
package dev.portolan.integrations.images;

import org.jspecify.annotations.NullMarked;
