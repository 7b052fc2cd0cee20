/**
 * Fences, freezes and locates the pods of protected workloads on one Linux node, through cgroups
 * and the program in {@code src/main/c/fence.c}. Start with {@link
 * dev.portolan.replication.node.NodePodFence}.
 */
@NullMarked
package dev.portolan.replication.node;

import org.jspecify.annotations.NullMarked;
