/**
 * Reduces a member's nodes, pods and admission rules to the bounded summary that placement reads.
 */
@NullMarked
package dev.portolan.members.summary;

import org.jspecify.annotations.NullMarked;
