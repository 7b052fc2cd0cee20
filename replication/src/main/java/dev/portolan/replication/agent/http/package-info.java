/**
 * The volume agent's HTTPS clients for its member cluster's API and for the control cluster's Lease
 * objects.
 */
@NullMarked
package dev.portolan.replication.agent.http;

import org.jspecify.annotations.NullMarked;
