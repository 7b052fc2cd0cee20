/** The managed gateway: its certificates, and the agent that keeps its HAProxy configured. */
@NullMarked
package dev.portolan.members.gateway;

import org.jspecify.annotations.NullMarked;
