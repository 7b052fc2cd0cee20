/**
 * PodDisruptionBudgets that hold for the federation. Each member enforces a share of the budget by
 * itself, and the leader moves the shares to where they are needed. Start at {@link
 * dev.portolan.propagation.disruption.BudgetReconciler}.
 */
@NullMarked
package dev.portolan.propagation.disruption;

import org.jspecify.annotations.NullMarked;
