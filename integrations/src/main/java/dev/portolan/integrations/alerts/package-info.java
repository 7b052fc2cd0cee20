/**
 * Alerts that act on members. The webhook records notifications in the status of each matching
 * AlertPolicy, and the controller derives the status of each MemberCluster from them.
 */
@NullMarked
package dev.portolan.integrations.alerts;

import org.jspecify.annotations.NullMarked;
