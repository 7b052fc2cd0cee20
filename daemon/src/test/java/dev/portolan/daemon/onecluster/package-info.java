/** Tests that compare a federation with one real cluster that has all its nodes. */
@org.jspecify.annotations.NullMarked
package dev.portolan.daemon.onecluster;
