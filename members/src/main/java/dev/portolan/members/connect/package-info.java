/**
 * Connections to the API servers of member clusters: credentials, one fabric8 client per member,
 * API discovery, reads and fenced writes.
 */
@NullMarked
package dev.portolan.members.connect;

import org.jspecify.annotations.NullMarked;
