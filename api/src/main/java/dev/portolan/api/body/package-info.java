/**
 * The parsing of request bodies: JSON, YAML, and Kubernetes' protobuf, which Helm and some kubectl
 * commands send without negotiating. Responses are always JSON.
 */
@NullMarked
package dev.portolan.api.body;

import org.jspecify.annotations.NullMarked;
