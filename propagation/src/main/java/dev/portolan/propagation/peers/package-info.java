/**
 * NetworkPolicies on a shared pod network. A member's CNI plugin knows only its own pods, so each
 * propagated policy gets supplements that admit the matching pods of other members by address.
 */
@NullMarked
package dev.portolan.propagation.peers;

import org.jspecify.annotations.NullMarked;
