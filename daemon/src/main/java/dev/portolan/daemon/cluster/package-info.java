/**
 * The data source of the {@code kubernetes} DNS plugin: fabric8 informers on a Kubernetes cluster.
 */
@NullMarked
package dev.portolan.daemon.cluster;

import org.jspecify.annotations.NullMarked;
