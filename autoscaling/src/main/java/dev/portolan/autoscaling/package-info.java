/**
 * Federated autoscaling: Kubernetes' HorizontalPodAutoscaler algorithm over the pods of all
 * members, and scaling by schedule. {@link dev.portolan.autoscaling.AutoscalingLoop} drives it;
 * {@code AutoscalerStep} decides.
 */
@NullMarked
package dev.portolan.autoscaling;

import org.jspecify.annotations.NullMarked;
