package dev.portolan.dns.expression;

/**
 * The inputs available to a subexpression during evaluation.
 *
 * @param element the value of {@code #}: the current element in a list function such as {@code any}
 * @param index the value of {@code #index}: the zero-based index of that element
 */
record EvaluationScope<C>(C context, Object element, long index) {}
