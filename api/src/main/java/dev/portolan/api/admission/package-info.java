/**
 * Admission checks, which validate an object beyond its schema before it is stored. Each {@link
 * dev.portolan.api.validation.AdmissionCheck} is a pure function. {@link
 * dev.portolan.api.admission.BuiltInAdmissionChecks} lists Portolan's checks in order.
 */
@NullMarked
package dev.portolan.api.admission;

import org.jspecify.annotations.NullMarked;
