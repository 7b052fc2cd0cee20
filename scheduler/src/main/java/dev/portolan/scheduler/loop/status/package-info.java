/**
 * Feedback for users: the status of policies and quotas, and warnings about objects that are not
 * scheduled.
 */
@NullMarked
package dev.portolan.scheduler.loop.status;

import org.jspecify.annotations.NullMarked;
