/**
 * The controllers that the Kubernetes API itself needs, in the role of kube-controller-manager:
 * garbage collection, default ServiceAccounts, ClusterRole aggregation and the type check of
 * admission policies. They run on the leader.
 */
@NullMarked
package dev.portolan.api.controller;

import org.jspecify.annotations.NullMarked;
