/**
 * Service discovery: each member cluster's report of a Service, the merging of multi-cluster
 * exports, and the API objects that publish DNS names.
 */
@NullMarked
package dev.portolan.model.service;

import org.jspecify.annotations.NullMarked;
