/**
 * The handlers of the Kubernetes verbs, except watch. {@link
 * dev.portolan.api.kube.verb.MetadataRules} and {@link
 * dev.portolan.api.kube.verb.AdmissionPipeline} compute and validate the object to store; the
 * handlers read and write the store.
 */
@NullMarked
package dev.portolan.api.kube.verb;

import org.jspecify.annotations.NullMarked;
