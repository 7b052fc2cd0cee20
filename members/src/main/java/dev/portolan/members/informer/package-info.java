/**
 * Informers for the objects of a member, whose caches share a memory budget. Start at {@code
 * MemberWatches}.
 */
@NullMarked
package dev.portolan.members.informer;

import org.jspecify.annotations.NullMarked;
