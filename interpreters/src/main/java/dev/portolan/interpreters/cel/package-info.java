/**
 * The Common Expression Language as Kubernetes offers it, over JSON and under a cost budget.
 *
 * <p>{@link dev.portolan.interpreters.cel.CelEnvironment} compiles an expression once, and {@link
 * dev.portolan.interpreters.cel.CelProgram} evaluates it under a {@link
 * dev.portolan.interpreters.cel.CelBudget}. cel-java parses and type-checks. This package
 * evaluates, because cel-java's runtime cannot charge for a call before it runs.
 *
 * @see <a href="https://kubernetes.io/docs/reference/using-api/cel/">CEL in Kubernetes</a>
 */
@NullMarked
package dev.portolan.interpreters.cel;

import org.jspecify.annotations.NullMarked;
