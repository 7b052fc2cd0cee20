/**
 * The log engine that keeps the command log and the snapshots of the state in etcd, so that a node
 * needs no disk. Start at {@link dev.portolan.control.engines.etcd.EtcdCommandLog}.
 */
@NullMarked
package dev.portolan.control.engines.etcd;

import org.jspecify.annotations.NullMarked;
