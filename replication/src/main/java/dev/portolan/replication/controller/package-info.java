/**
 * The replication controller that runs on the leader of the control cluster: reads each protected
 * application, reconciles it, and executes the resulting effects.
 */
@NullMarked
package dev.portolan.replication.controller;

import org.jspecify.annotations.NullMarked;
