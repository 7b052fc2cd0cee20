/**
 * The interfaces between the store and a log engine, which is a Raft implementation. An engine
 * implements {@link dev.portolan.control.store.log.CommandLog} and applies committed commands to a
 * {@link dev.portolan.control.store.log.StateMachine}. This package depends on no engine and treats
 * commands as bytes.
 */
@NullMarked
package dev.portolan.control.store.log;

import org.jspecify.annotations.NullMarked;
