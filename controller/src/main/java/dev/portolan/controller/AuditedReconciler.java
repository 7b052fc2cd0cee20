package dev.portolan.controller;

import java.util.Iterator;

/**
 * A reconciler whose work the {@link ControllerAudit} can check. Both methods run beside all
 * others.
 */
public interface AuditedReconciler<K> extends Reconciler<K> {
    /**
     * Returns every key, found without the code that maps changes to keys. A pass can take hours.
     */
    Iterator<K> allKeys();

    /** Returns true if a reconciliation of the key would write something now. Changes nothing. */
    boolean differs(K key);
}
