/**
 * The volume agent that runs in each member cluster. The agent reconciles the VolumeGroup objects
 * written by the control cluster, fences writes to protected volumes, and takes, sends and receives
 * snapshot generations.
 */
@NullMarked
package dev.portolan.replication.agent;

import org.jspecify.annotations.NullMarked;
