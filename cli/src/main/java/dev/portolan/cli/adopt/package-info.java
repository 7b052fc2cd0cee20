/**
 * {@code portolan adopt}: turns the running objects of a member's namespace into templates, and
 * takes them over without restarting a pod. {@link dev.portolan.cli.adopt.NamespaceSurvey} decides,
 * and {@link dev.portolan.cli.adopt.NamespaceAdoption} writes.
 */
@NullMarked
package dev.portolan.cli.adopt;

import org.jspecify.annotations.NullMarked;
