package dev.portolan.chaos.e2e;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a test class that runs on real Kubernetes clusters. Its constructor and methods may take a
 * {@link LabFederation}. All such classes share one federation, so each uses its own namespaces and
 * restores what it breaks. One instance runs all tests of a class.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Isolated
@ExtendWith(FederationExtension.class)
@Tag("lab")
@interface EndToEnd {}
