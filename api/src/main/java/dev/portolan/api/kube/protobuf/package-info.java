/**
 * Conversion of Kubernetes protobuf request bodies to JSON. Helm and some kubectl commands ({@code
 * create deployment}, {@code auth can-i}) send protobuf without negotiating. Responses are always
 * JSON.
 */
@NullMarked
package dev.portolan.api.kube.protobuf;

import org.jspecify.annotations.NullMarked;
